/** Says whether the network's evidence verifies, and what it is worth. Pure. */
import type { EvidenceCheck, SystemResource } from '../api/system.ts';
import { DAY_MS } from '../values/duration.ts';
import { fail, warn, type Finding } from './finding.ts';

/** The server checks daily. */
const STALE_MS = 2 * DAY_MS;

interface System extends Pick<SystemResource, 'evidence' | 'at'> {
  readonly keyring: { readonly version: number };
  readonly stored: { readonly evidenceCheck?: EvidenceCheck } | null;
}

export function evidenceFindings(
  { evidence, at, keyring, stored }: System,
  isLogBlocked = false,
): Finding[] {
  const { level, sentence, notes, raise } = evidence;
  const grade = [`Grade ${level} of 3: ${sentence}`, ...notes].join(' ');
  const check = stored?.evidenceCheck;
  if (check === undefined || Date.parse(at) - Date.parse(check.at) > STALE_MS) {
    const when = check === undefined ? 'yet' : `since ${check.at.slice(0, 10)}`;
    const advice = 'it does so soon after its start, once the agents have signed the log';
    return [
      warn(
        'evidence',
        `${grade} The server has not verified its evidence ${when}.`,
        level === 1 ? (raise ?? advice) : advice,
      ),
    ];
  }
  const verified = check.verified.map((one) =>
    one.startsWith('incident ') ? 'the newest incident' : one,
  );
  const seen = `${grade} Verified at ${check.at.slice(0, 16).replace('T', ' ')} UTC: ${verified.join(', ')}.`;
  const wait = isLogBlocked
    ? 'bring the witnesses back: until then, no newer evidence is issued'
    : check.keyring === keyring.version
      ? null
      : `run this again in a minute: version ${keyring.version} of the keys is not verified yet`;
  const passed: Finding =
    wait === null || level === 1
      ? { name: 'evidence', level: level === 1 ? 'warn' : 'ok', seen, advice: raise }
      : warn('evidence', seen, wait);
  return [
    check.failure === null
      ? passed
      : fail('evidence', check.failure, 'see /runbooks/evidence.failing.md on the server'),
    ...check.limits.map((limit) =>
      warn('evidence limit', limit, 'see /runbooks/evidence.limit.md on the server'),
    ),
  ];
}
