import { given, type Environment } from '../../platform/runtime/environment.ts';
import { invalid } from '../../platform/runtime/setting-problem.ts';

const NAME = 'TM_CONFIRM_DATE';

/** A day, not a switch, so that a forgotten setting confirms no later jump. */
export function readConfirmedDate(env: Environment): string | null {
  const value = given(env, NAME);
  if (value === undefined) return null;
  if (new Date(`${value}T00:00:00Z`).toJSON() === `${value}T00:00:00.000Z`) return value;
  throw invalid(NAME, `is "${value}": write today's date in UTC, such as 2026-12-31`);
}
