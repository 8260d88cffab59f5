/** The key ring: each key's role and validity. */
import type { RingKey } from '@trustmonitor/protocol';
import { useResource } from '../api/resource.ts';
import { newestRing, stateOfKey, type KeyState } from './key-ring.ts';
import { plural, shortDigest } from '../model/words.ts';
import { LoadState, Section } from '../parts/basics.tsx';
import { Mark, type Tone } from '../parts/mark.tsx';
import { Moment } from '../parts/time.tsx';
import { useNow } from '../model/now.ts';

const RING = '/.well-known/trustmonitor/keyring.json';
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
    <Section title="Keys" aside={ring === null ? undefined : `version ${ring.version} of the ring`}>
      <LoadState of={versions} />
      {ring !== null && (
        <>
          <p className="muted">
            {ring.root.threshold} of {plural(ring.root.keys.length, 'root key')} signed it, until{' '}
            <Moment at={ring.expires} show="day" />.
            {ring.delegation !== undefined &&
              ` The enrolment key can add agents to ${plural(ring.delegation.regions.length, 'region')}.`}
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

function Key({ ringKey }: { readonly ringKey: RingKey }) {
  const { kid, role, agent, region, group, validFor } = ringKey;
  const state = stateOfKey(ringKey, useNow());
  const whose = [agent, region, group].filter((name) => name !== null).join(' · ');
  return (
    <li>
      <Mark tone={TONES[state]} label="" size={14} />
      <div className="grow">
        <b>{role}</b> {whose} {state !== 'in force' && <span className="tag">{state}</span>}
        <p className="muted">
          <code title={kid}>{shortDigest(kid)}</code> {state} from{' '}
          <Moment at={validFor.start} show="day" />
          {validFor.end !== null && (
            <>
              {' '}
              to <Moment at={validFor.end} show="day" />
            </>
          )}
        </p>
      </div>
    </li>
  );
}
