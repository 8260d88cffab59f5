/** An external witness, and the key ring that lists it. */
import { startStandaloneWitness } from '@trustmonitor/agent';
import {
  consistencyProof,
  cosignatureTime,
  formatAddCheckpoint,
  formatVkey,
  leafHash,
  noteKeyOf,
  parseNote,
  parseVkey,
  signCheckpoint,
  treeHead,
} from '@trustmonitor/evidence';
import { generateSigner, nodeVerifier, type WitnessAlgorithm } from '@trustmonitor/evidence/node';
import pino from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { scratchFolder, tm } from '../../support/harness.ts';

const leaves = Array.from({ length: 9 }, (_, i) => leafHash(Uint8Array.of(i)));

test.each([
  ['ed25519', 'cosignature', 'ml-dsa-44'],
  ['ml-dsa-44', 'ml-dsa-44', 'ed25519'],
] as const)(
  'an %s witness cosigns its logs and no fork, also after a restart',
  async (chosen, type, other) => {
    const dataDirectory = await scratchFolder();
    const [ours, theirs] = [generateSigner(), generateSigner()];
    const logs = [
      noteKeyOf('a.example/log', 'ed25519', ours.publicKey),
      noteKeyOf('b.example/log', 'ed25519', theirs.publicKey),
    ];
    const start = (algorithm?: WitnessAlgorithm) =>
      startStandaloneWitness({
        dataDirectory,
        name: 'w.example/1',
        algorithm,
        logs,
        address: { host: '127.0.0.1', port: 0 },
        log: pino({ level: 'silent' }),
      });
    const ask = async (url: string, tree: readonly Uint8Array[], oldSize: number, at = 0) => {
      const origin = logs[at]?.name ?? 'c.example/log';
      const head = { origin, size: tree.length, root: treeHead(tree) };
      const note = signCheckpoint(head, at === 0 ? ours : theirs);
      const proof = oldSize > tree.length ? [] : consistencyProof(tree, oldSize);
      const body = formatAddCheckpoint({ oldSize, proof, note });
      const answer = await fetch(`${url}/add-checkpoint`, { method: 'POST', body });
      return { status: answer.status, text: await answer.text(), note };
    };
    const first = await start(chosen);
    expect(parseVkey(first.vkey).type).toBe(type);
    const { status, text, note } = await ask(first.url, leaves.slice(0, 5), 0);
    expect(status, text).toBe(200);
    expect(
      cosignatureTime(parseNote(note + text), parseVkey(first.vkey), nodeVerifier),
    ).toBeGreaterThan(0);
    expect((await ask(first.url, leaves.slice(0, 3), 0, 1)).status).toBe(200);
    expect((await ask(first.url, leaves, 0, 2)).status).toBe(404);
    await first.close();

    await expect(start(other)).rejects.toThrow(`is not an ${other} key`);
    const again = await start();
    onTestFinished(() => again.close());
    expect(again.vkey).toBe(first.vkey);
    expect(await ask(again.url, leaves, 0)).toMatchObject({ status: 409, text: '5\n' });
    const forked = [leafHash(Uint8Array.of(77)), ...leaves.slice(1)];
    expect((await ask(again.url, forked, 5)).status).toBe(422);
    expect((await ask(again.url, leaves, 5)).status).toBe(200);
  },
);

test('duplicate log names and missing options are rejected with a hint', async () => {
  const vkey = formatVkey(noteKeyOf('a.example/log', 'ed25519', generateSigner().publicKey));
  const other = formatVkey(noteKeyOf('a.example/log', 'ed25519', generateSigner().publicKey));
  const data = await scratchFolder();
  const serve = (...args: string[]) => tm(['witness', 'serve', '--data', data, ...args]);
  for (const [args, why] of [
    [[], 'witness.example/1'],
    [['--name', 'w'], 'keys witness list'],
    [['--name', 'w', '--log', vkey, other], 'two logs are named a.example/log'],
    [['--name', 'w'.repeat(256), '--log', vkey, '--algorithm', 'ml-dsa-44'], 'at most 255 bytes'],
    [['--listen', 'nowhere'], 'host:port'],
  ] as const) {
    const ran = await serve(...args);
    expect([ran.code, ran.stderr]).toEqual([2, expect.stringContaining(why)]);
  }
});
