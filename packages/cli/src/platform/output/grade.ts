/** A grade on a terminal. */
import type { Grade } from '@trustmonitor/evidence';
import type { Paint } from '@trustmonitor/cli-base/output/paint';
import { printable } from '@trustmonitor/cli-base/output/printable';

const COLOURS = { amber: 'yellow', blue: 'blue', green: 'green' } as const;

export function gradeLines(grade: Grade | null, paint: Paint): string[] {
  if (grade === null) return [];
  const { level, colour, sentence, trust, notes, raise } = grade;
  const points = [...notes, ...(raise === null ? [] : [raise])];
  return [
    paint(COLOURS[colour], `Grade ${level} of 3: ${printable(sentence)}`),
    ...points.map((point) => `  - ${printable(point)}`),
    printable(trust),
    '',
  ];
}
