/** The stored definition holds a value that looks like a secret, so the API and all evidence show it. */
import { exposedSecrets, type Monitor } from '@trustmonitor/protocol';
import { warningKind, type Judgement } from '../kind.ts';

const NOTHING: Judgement<never> = { problems: [] };

/** A revision is read once, not in each round. */
const judged = new WeakMap<Monitor, Judgement<never>>();

export const SECRET = warningKind({
  name: 'secret',
  judge: ({ monitor }) => {
    return judged.getOrInsertComputed(monitor, () => judge(monitor));
  },
});

function judge(monitor: Monitor): Judgement<never> {
  const problems = exposedSecrets(monitor).map((name) => ({
    // One header in a thousand monitors is one warning.
    subject: name,
    summary: `Evidence shows the value of ${name}, which looks like a secret`,
    reason: `${name} is stored in clear, so anyone who reads the monitor or its evidence sees it`,
    advice:
      'Apply or save the monitor again, which stores the value as a secret. If the warning stays, move the value to a header. ' +
      'Then replace the secret, because earlier evidence keeps it. ' +
      `If it is not a secret, add ${name} to the monitor's publicFields.`,
  }));
  return problems.length === 0 ? NOTHING : { problems };
}
