/** The kinds of warning. To add one, add a file to this folder and a line here. */
import type { WarningKind } from '../kind.ts';
import { SLOW } from './slow.ts';

export const WARNING_KINDS: readonly WarningKind[] = [SLOW];
