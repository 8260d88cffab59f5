/** The key ring: each key's role and validity. */
import { route } from '@trustmonitor/client';
import { isPush, isTiebreaker, type RingKey } from '@trustmonitor/protocol';
import { useResource } from '../api/resource.ts';
import { newestRing, stateOfKey, type KeyState } from './key-ring.ts';
import { plural, shortDigest } from '../model/words.ts';
import { LoadState, Section } from '../parts/basics.tsx';
import { Mark, type Tone } from '../parts/mark.tsx';
import { Moment } from '../parts/time.tsx';
import { useNow } from '../model/now.ts';

const RING = route('/.well-known/trustmonitor/keyring.json', { newest: true });
const TONES: Readonly<Record<KeyState, Tone>> = {
  'in force': 'up',
  'not yet': 'pending',
  expired: 'unknown',
  revoked: 'down',
};

export function Keys() {
  const versions = useResource(RING, { everyMs: 60_000 });
  const ring = newestRing(versions.data ?? []);
  return (
    <Section title="Signing keys" aside={ring === null ? undefined : `Version ${ring.version}`}>
      <LoadState of={versions} />
      {ring !== null && (
        <>
          <p className="muted">
            These keys sign your evidence. The list expires on{' '}
            <Moment at={ring.expires} show="day" />, and renewing it takes{' '}
            {ring.root.keys.length === 1
              ? 'the root key'
              : `${ring.root.threshold} of the ${ring.root.keys.length} root keys`}
            .
            {ring.delegation !== undefined &&
              ` Agents can join ${plural(ring.delegation.regions.length, 'region')} without a root key.`}
          </p>
          <ul className="rows">
            {ring.keys.map((key) => (
              <Key key={`${key.kid} ${key.role}`} ringKey={key} />
            ))}
          </ul>
        </>
      )}
    </Section>
  );
}

const PURPOSES: Readonly<Record<RingKey['role'], string>> = {
  root: 'approves the other keys',
  'coordinator-report': 'signs incidents and reports',
  log: 'signs the transparency log',
  'agent-vote': 'signs check results',
  'agent-witness': 'cosigns the transparency log',
};

function describeKey(key: RingKey): [holder: string, purpose: string] {
  const { role, agent, region } = key;
  if (isTiebreaker(key)) return ['Root key', 'cosigns the log when one of two agents is gone'];
  if (isPush(key)) return ['Coordinator', 'signs the pings of heartbeats'];
  if (agent === null) return [role === 'root' ? 'Root key' : 'Coordinator', PURPOSES[role]];
  return [`Agent ${agent}`, PURPOSES[role] + (role === 'agent-vote' ? ` from ${region}` : '')];
}

function Key({ ringKey }: { readonly ringKey: RingKey }) {
  const { kid, validFor } = ringKey;
  const state = stateOfKey(ringKey, useNow());
  const [holder, purpose] = describeKey(ringKey);
  return (
    <li>
      <Mark tone={TONES[state]} label="" size={14} />
      <div className="grow">
        <b>{holder}</b> {purpose} {state !== 'in force' && <span className="tag">{state}</span>}
        <p className="muted">
          From <Moment at={validFor.start} show="day" />
          {validFor.end !== null && (
            <>
              {' '}
              to <Moment at={validFor.end} show="day" />
            </>
          )}
          {' · '}
          <code title={kid}>{shortDigest(kid)}</code>
        </p>
      </div>
    </li>
  );
}
