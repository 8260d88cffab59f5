/** A tile of the log gives back its leaves and batches, in the current form and in that of earlier releases. */
import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import {
  packBatches,
  packLeaves,
  unpackBatches,
  unpackLeaves,
} from '../../../src/platform/store/blocks/log-tile.ts';

const digest = (text: string, name = 'sha256'): Buffer => createHash(name).update(text).digest();

const batches = Array.from({ length: 256 }, (_, place) => {
  const payload = JSON.stringify({ seq: place });
  const sig = digest(payload, 'sha512').toString('base64');
  return {
    place,
    agent: `agent-${place % 3}`,
    seq: place,
    receivedAtMs: 1_800_000_000_000 + place,
    leafHashes: Array.from({ length: place % 60 }, (_, i) =>
      digest(`${place} ${i}`).toString('hex'),
    ),
    digest: digest(payload).toString('hex'),
    envelope: JSON.stringify({ payload: btoa(payload), signatures: [{ sig }] }),
    sig,
  };
});
const bodies = batches.map(({ digest: hex, sig }) => {
  const payloadHash = { digest: Buffer.from(hex, 'hex').toString('base64') };
  return JSON.stringify({ spec: { dsseV002: { payloadHash, signatures: [{ content: sig }] } } });
});
const stored = batches.map(({ sig: _sig, ...batch }) => batch);

test('a tile comes back as it was', async () => {
  expect(await unpackLeaves(await packLeaves(bodies))).toEqual(bodies);
  expect(await unpackBatches(bodies, await packBatches(bodies, stored))).toEqual(stored);
});

/** The first three, as 0.6.0 wrote them after an upgrade. */
const TEXT_ONLY = {
  leaves:
    'Qj4AgEzp1Mxepp7W0AuwKERDpLIYTWenHGmAGlrsaXTAA7bTPcYs40hkPASfONndoXlIY4i5Q8k8pycAEO2G8Nr0YaKEc2GHMk/nBWKeHi/QXOYLMEPML/mF+8A8Pf48Ho8dxIPBqAJ0sXB2vHTK9RDFI+16iL/FXBSwZ5QrUWWBeaCpX6EdtHDE6SJQWHUKIkk2W0TEiBDHLhebuo54xnroQZBHpNLkPrLpn9Kfz6hWI9OygZMAl2RJYQfcA9XR3cw4jyjUXqx+tmqAVi+YSZlyb2gThkAFR9tnWdToZInM3wHR6t7PbCMlWY/nyr76z8N6Rotj16p1tkQbbwCVhKMYaAf5+do5XSdhvcYW56/1N/OukFZfO93GrYvOCg3Ya9NWpOqkIqUKg8KFChG5fmtcPoBU1LPS+Pq4oMQ1uIQb9g7OafEzmOJGCKNjMd0Eu1maGr38baxs2JXi4j2mN/36/J5bSM0FSBlkYDQD9nzDsQtZoj7C/8xl3Sq8jHXPLmpuN0Pa4oFrq6gwU1I+pJgvFZj+vFzcr18h',
  batches:
    'YjMAgCyz2XVlma78alGk0/oaAry7LU+fUk81DKTzLEjSIMWIBzQe29yJHcXrgNnqsOJK4XjZj3p8ehogRKu3A4gBAhbgXM7l9DSggBy/gCGWaZ2ltQaOo0PV2SY2BW8wpOSiBgxdbabSHU2qZm9NCzs7DrX4UPeTCMQJdBe9MpfRqkuWNNCzA5uJTSqi2BAmYclVKbE61FIk114FDLQB+mAcms0dYSq7autJvUiiiQJUWEbvDEOmIAHXUgzcXG3OhESWUOIGVlgh/MbX8Rx3y7+FFmhy8GTfd4/W427Zj6/Xlw/29v4yXuPu+LclR376H/ZqbMM2bAE=',
};

test('a tile of compressed text alone is read', async () => {
  const leaves = await unpackLeaves(Buffer.from(TEXT_ONLY.leaves, 'base64'));
  expect(leaves).toEqual(bodies.slice(0, 3));
  expect(await unpackBatches(leaves, Buffer.from(TEXT_ONLY.batches, 'base64'))).toEqual(
    stored.slice(0, 3),
  );
});

test('a leaf takes little more than its digest and signature', async () => {
  expect((await packLeaves(bodies)).length / bodies.length).toBeLessThan(97);
});
