/** A mail server that keeps what a provider keeps between requests: a rate, a count of logins and a daily quota. */
import { startSmtp } from './smtp.ts';

interface Limits {
  /** Mails within any `windowMs`. */
  readonly rate: number;
  readonly windowMs?: number;
  readonly quota: number;
}

/** Gmail locks a mailbox after about 80. */
const MAX_LOGINS = 25;

export async function startLimitedSmtp({ rate, windowMs = 60_000, quota }: Limits) {
  const seen = { logins: 0, recipients: 0, refusals: 0 };
  /** When each mail began. */
  const timesMs: number[] = [];
  const refuse = (responseCode: number, text: string): Error => {
    seen.refusals += 1;
    return Object.assign(new Error(text), { responseCode });
  };
  let findReply: (address: string) => string | null = () => null;
  const server = await startSmtp({
    onAuth({ username }, _session, done) {
      seen.logins += 1;
      if (seen.logins <= MAX_LOGINS) done(null, { user: username });
      else done(refuse(454, '4.7.0 Too many login attempts, please try again later'));
    },
    onMailFrom(_address, _session, done) {
      const isFull = (timesMs.at(-rate) ?? -Infinity) > performance.now() - windowMs;
      if (!isFull) timesMs.push(performance.now());
      done(isFull ? refuse(450, 'Rate limit, try later') : null);
    },
    onRcptTo({ address }, _session, done) {
      const reply = findReply(address);
      if (reply !== null) {
        done(refuse(554, reply));
        return;
      }
      const isFull = seen.recipients >= quota;
      if (!isFull) seen.recipients += 1;
      done(isFull ? refuse(550, '5.4.5 Daily user sending limit exceeded') : null);
    },
  });
  return {
    ...server,
    seen,
    timesMs,
    /** From now on, refuses each recipient for whom `find` returns a reply. */
    refuse: (find: typeof findReply) => void (findReply = find),
  };
}
