/** The kinds of warning. To add one, add a file to this folder and a line here. */
import type { WarningKind } from '../kind.ts';
import { CERTIFICATE } from './certificate.ts';
import { MOVED } from './moved.ts';
import { SLOW } from './slow.ts';
import { BLOCKED, RATE_LIMITED } from './turned-away.ts';
import { WARN } from './warn.ts';

export const WARNING_KINDS: readonly WarningKind[] = [
  CERTIFICATE,
  SLOW,
  MOVED,
  WARN,
  BLOCKED,
  RATE_LIMITED,
];
