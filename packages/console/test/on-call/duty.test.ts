import type { OnCallResource, ShiftResource } from '@trustmonitor/protocol';
import { createElement } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';
import { Duty } from '../../src/on-call/duty.tsx';
import { shiftTime } from '../../src/recipients/times.ts';

const at = (day: number) => `2030-01-0${day}T09:00:00.000Z`;
const shift = (name: string, day: number, override = false): ShiftResource => ({
  from: at(day),
  until: at(day + 1),
  people: [{ name, email: `${name}@example.com`, problem: null }],
  override,
});

test.each([
  ['a backup', shift('Cy', 1, true), 'Cy'],
  ['a third person', shift('Cy', 4), 'Cy'],
  ['no backup', null, undefined],
])('during an override with %s, Next is who takes over', (_what, next, backup) => {
  const shifts = [shift('Ben', 1, true), shift('Ben', 2), shift('Ada', 3), shift('Cy', 4)];
  const rotation = { id: 'a', name: 'A', now: shifts[0], next, shifts } as OnCallResource;
  const html = renderToStaticMarkup(createElement(Duty, { rotations: [rotation] }));
  const text = html.replaceAll(/<[^>]+>/g, '');
  expect(text).toContain(`NextAdafrom ${shiftTime(at(3))}`);
  expect(/Backup: (Cy)/.exec(text)?.[1]).toBe(backup);
});
