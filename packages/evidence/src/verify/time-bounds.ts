/** Names the times that rest on the coordinator's word alone. */
import { describeDoubt, type BoundedIncident } from '../uptime/bounds.ts';
import {
  CheckFailed,
  checked,
  nothingChecked,
  type Checked,
  type VerifyOptions,
} from './checklist.ts';

/** A round that outlasts its check's timeouts did not follow the rule, whatever the cause. */
export function checkBounds(
  { doubts }: BoundedIncident,
  { requireRule }: VerifyOptions,
): Checked<null> {
  const overlong = doubts.find(({ kind }) => kind === 'round');
  if (requireRule === true && overlong !== undefined) {
    throw new CheckFailed(
      `a round is dated ${overlong.stated}, and its votes allow no more than ${overlong.bound}; ` +
        'without --require-rule, the outage is shown by the times of its votes',
    );
  }
  return checked(null, nothingChecked(doubts.map(describeDoubt).join(' ')));
}
