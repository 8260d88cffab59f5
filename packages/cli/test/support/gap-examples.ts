/** Scripts that are played beside the drawn ones: one of each kind of outage around a gap. */
import type { Fault } from './gap-play.ts';
import { GAP_S, type Script } from './gap-script.ts';

const example = (changes: number[], more: Partial<Script> = {}): Script => ({
  changes,
  action: null,
  isComposite: false,
  isMarked: true,
  ...more,
});

/** Those of the short run. */
export const QUICK = [
  example([20, GAP_S + 16]),
  example([-35, 60, 128, GAP_S + 65]),
  // Its relapse is over before the results come.
  example([-35, 20, 60, GAP_S + 20], { isComposite: true }),
  example([20, GAP_S + 14], { action: 'resolve-late' }),
  example([-35, 20, 60, GAP_S + 65], { beginsPartly: true, isMarked: false }),
  example([20, GAP_S + 70], { action: 'pause-late', resumes: true }),
];

/** The one script whose PDFs and console the short run looks at. The start of one of its incidents is unsigned. */
export const SHOWN = QUICK.find(({ action }) => action === 'pause-late')!;

export const EXAMPLES: Record<Fault, Script[]> = {
  stopped: [
    ...QUICK,
    example([20, GAP_S + 75], { action: 'pause-late' }),
    example([-35, 20, 60, GAP_S + 20], { beginsPartly: true, isMarked: false }),
    example([-35, 60], { isComposite: true }),
    example([20, 128, 165, GAP_S + 65], { isComposite: true }),
    example([-35, 20, 60, GAP_S + 65], { isComposite: true }),
    example([20, GAP_S + 70], { action: 'resolve-late' }),
    example([-35, 60], { action: 'resolve-late' }),
    example([20, 128], { isComposite: true }),
    example([20, GAP_S + 65], { isComposite: true }),
  ],
  'cut-off': [
    example([-35, 20], { action: 'resolve' }),
    example([-35, 20], { action: 'pause' }),
    example([20, 165], { action: 'edit' }),
    example([20, 165], { action: 'pause' }),
    example([20, 128], { isComposite: true }),
    example([-35, 20, 60, 128], { isComposite: true }),
    example([-35, 20, 60, GAP_S + 20], { isComposite: true }),
  ],
};
