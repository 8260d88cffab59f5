/** The failures are at some addresses of the name, whichever region asks. */
import { describeWorking, nameAddresses } from '../culprit.ts';
import { known, type Rule } from '../rule.ts';

export const blameAddress: Rule = ({ addresses }) => {
  if (addresses === undefined) return null;
  const { failing, reason } = addresses;
  const subject =
    failing.length === 1
      ? `the server at ${nameAddresses(failing)}, one of several`
      : `the servers at ${nameAddresses(failing)}`;
  return { subject, consensus: known(`${reason}, and ${describeWorking(addresses)}`) };
};
