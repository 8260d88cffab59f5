/** The clients of a service that are banned for flooding it. */
import { route } from '@trustmonitor/client';
import type { TrafficBanResource } from '@trustmonitor/protocol';
import { remove, CONFIRMED } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { ErrorMessage, Section } from '../parts/basics.tsx';
import { Moment } from '../parts/time.tsx';
import { useMay } from '../session.tsx';

const READ_EVERY_MS = 10_000;
const SHOWN = 100;

const STATES: Readonly<Record<TrafficBanResource['state'], string>> = {
  active: 'Blocked',
  'dry-run': 'Dry run',
  failed: 'Failed',
  lifting: 'Lifting',
  lifted: 'Lifted',
  expired: 'Expired',
};

/** Reads nothing for an empty name. */
export function useBans(service: string) {
  const path = route('/v1/traffic-bans', { state: 'open', limit: SHOWN, service });
  const mayRead = useMay('bans:read') && service !== '';
  return useResource(mayRead ? path : null, { everyMs: READ_EVERY_MS });
}

/** Renders nothing without bans. */
export function TrafficBans({ service }: { readonly service: string }) {
  const { data, error, reload } = useBans(service);
  if (error === null && (data?.data.length ?? 0) === 0) return null;
  return (
    <Section title="Banned clients" aside={service}>
      <ErrorMessage error={error} retry={reload} />
      <ul className="rows">
        {data?.data.map((ban) => (
          <Ban key={ban.id} ban={ban} reload={reload} />
        ))}
      </ul>
      {data !== null && data.nextCursor !== null && (
        <p className="muted">
          Showing the newest {SHOWN}. List all with <code>trustmonitor bans</code>.
        </p>
      )}
    </Section>
  );
}

function Ban({ ban, reload }: { readonly ban: TrafficBanResource; readonly reload: () => void }) {
  const { id, client, state, agent, offence, until, reason, error } = ban;
  const mayLift = useMay('bans:write');
  return (
    <li>
      <div className="grow">
        <b>
          <bdi>{client ?? 'Hidden address'}</bdi>
        </b>{' '}
        <span className={state === 'failed' ? 'tag alarming' : 'tag'}>{STATES[state]}</span>
        <p>{error ?? reason}</p>
        <p className="muted">
          {until === null ? (
            'Permanent'
          ) : (
            <>
              Until <Moment at={until} />
            </>
          )}{' '}
          · offence {offence} · agent {agent}
        </p>
      </div>
      {mayLift && state !== 'lifting' && (
        <ActionButton
          work={() => remove(route('/v1/traffic-bans/{id}', { id }), CONFIRMED).then(reload)}
        >
          Lift ban
        </ActionButton>
      )}
    </li>
  );
}
