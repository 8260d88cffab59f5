/** Times without notifications: scheduled maintenance, and silences. */
import { route } from '@trustmonitor/client';
import type { MaintenanceResource, SilenceResource } from '@trustmonitor/protocol';
import { remove, write } from '../api/client.ts';
import { useAll } from '../api/resource.ts';
import { findUnannounced, recurrenceOf } from './quiet-time.ts';
import { useNow } from '../model/now.ts';
import { namesOf } from '../model/selector.ts';
import { ActionButton } from '../parts/act.tsx';
import { Empty, LoadState, PageHead, Section } from '../parts/basics.tsx';
import { In, Moment } from '../parts/time.tsx';
import { Link, setQuery, useQuery } from '../navigation.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { lazyPart } from '../parts/lazy.tsx';
import { History } from '../changes/history.tsx';
import { useNamesOf } from '../api/monitor-lookup.ts';
import { ExtendMaintenance } from './extend.tsx';
import { QuietButton } from './quiet-button.tsx';
import { SilenceSpan } from './silence-span.tsx';
import { CorrectOutages } from './still-counted.tsx';

const EditMaintenance = lazyPart(
  async () => (await import('./maintenance-dialog.tsx')).EditMaintenance,
);

export function MaintenancePage() {
  return (
    <>
      <PageHead
        title="Maintenance and silences"
        lead="Maintenance is published on status pages and can be excluded from uptime. A silence only stops notifications."
      />
      <div className="columns">
        <Windows />
        <Silences />
      </div>
    </>
  );
}

interface Named {
  readonly nameOf: (monitor: string) => string;
}

const STATES = ['running', 'planned', 'over'];
const byStart = (a: MaintenanceResource, b: MaintenanceResource): number =>
  STATES.indexOf(a.state) - STATES.indexOf(b.state) ||
  (a.nextAt ?? '').localeCompare(b.nextAt ?? '');

function Windows() {
  const mayWrite = useMay('maintenance:write');
  const windows = useAll('/v1/maintenance', 500, { everyMs: 15_000 });
  const { data, reload } = windows;
  const nameOf = useNamesOf(
    (data ?? []).flatMap((one) => [one.selector.monitors ?? [], one.countsAsDowntime ?? []].flat()),
  );
  const edited = useQuery().get('edit');
  const close = (): void => {
    setQuery({ edit: null });
    reload();
  };
  return (
    <div>
      {mayWrite && edited !== null && <EditMaintenance key={edited} id={edited} onClose={close} />}
      <Section title="Maintenance" aside={<QuietButton kind="maintenance" subject={null} />}>
        <LoadState of={windows} />
        {data?.length === 0 && <Empty>No maintenance scheduled</Empty>}
        {data !== null && data.length > 0 && (
          <ul className="rows">
            {data.toSorted(byStart).map((one) => (
              <WindowRow key={one.id} {...one} nameOf={nameOf} reload={reload} />
            ))}
          </ul>
        )}
      </Section>
    </div>
  );
}

export function WindowRow({
  reload,
  nameOf,
  ...window
}: MaintenanceResource & Named & { readonly reload: () => void }) {
  const mayWrite = useMay('maintenance:write');
  const { id, state, reason, schedule, owner } = window;
  const isExtending = useQuery().get('extend') === id && state === 'running';
  const close = (): void => {
    setQuery({ extend: null });
    reload();
  };
  const isChangeable = mayWrite && (state === 'planned' || schedule.type === 'cron');
  return (
    <li>
      <div className="grow">
        <b>
          <bdi>{reason}</bdi>
        </b>{' '}
        <span className="tag">{state}</span>
        {schedule.type === 'cron' && <p>{recurrenceOf({ schedule })}</p>}
        <p>
          <When {...window} />
        </p>
        <Effect window={window} nameOf={nameOf} />
        {isChangeable && owner !== null && (
          <p className="muted">It was applied by “{owner}”: the next apply undoes an edit here.</p>
        )}
        {mayWrite && isExtending && <ExtendMaintenance id={id} onClose={close} />}
      </div>
      <div className="actions">
        {isChangeable && (
          <Link to={`${paths.maintenance}?edit=${id}`} className="button">
            Edit
          </Link>
        )}
        {mayWrite && state === 'running' && !isExtending && (
          <Link to={`${paths.maintenance}?extend=${id}`} className="button">
            Extend
          </Link>
        )}
        {mayWrite && state === 'running' && (
          <ActionButton
            work={() =>
              write('POST', route('/v1/maintenance/{id}/end', { id }), undefined).then(reload)
            }
          >
            End
          </ActionButton>
        )}
        {mayWrite && state === 'planned' && (
          <ActionButton work={() => remove(route('/v1/maintenance/{id}', { id })).then(reload)}>
            Cancel maintenance
          </ActionButton>
        )}
      </div>
      <History
        path={route('/v1/maintenance/{id}', { id })}
        mayRestore={mayWrite && state !== 'over'}
        onRestored={reload}
      />
    </li>
  );
}

function Effect({ window, nameOf }: Named & { readonly window: MaintenanceResource }) {
  const unannounced = findUnannounced(window, useNow(60_000));
  return (
    <>
      <p className="muted">
        {namesOf(window.selector, nameOf)} · {describeEffect(window, unannounced !== null, nameOf)}
      </p>
      {unannounced !== null && (
        <p className="muted">
          Outages that began before <Moment at={new Date(unannounced.toMs).toISOString()} /> still
          count as downtime. <CorrectOutages period={unannounced} />
        </p>
      )}
    </>
  );
}

function describeEffect(
  { uptime, countsAsDowntime }: MaintenanceResource,
  isLate: boolean,
  nameOf: Named['nameOf'],
): string {
  if (uptime === 'counted') return 'uptime included';
  const excluded = isLate ? 'uptime excluded from its announcement on' : 'uptime excluded';
  if (countsAsDowntime === undefined) return excluded;
  return `${excluded}, but the added time counts as downtime for ${countsAsDowntime.map(nameOf).join(', ')}`;
}

function When({ state, nextAt, occurrences, schedule, endsAt: runsUntil }: MaintenanceResource) {
  const last = occurrences.findLast((one) => one.endsAt > one.startsAt) ?? occurrences.at(-1);
  const endsAt = runsUntil ?? last?.endsAt ?? null;
  if (state === 'running' && endsAt !== null) {
    return (
      <b>
        Ends <Moment at={endsAt} /> (<In at={endsAt} />)
      </b>
    );
  }
  if (nextAt !== null) {
    return (
      <>
        Starts <Moment at={nextAt} /> (<In at={nextAt} />)
        {schedule.type === 'once' && (
          <>
            <br />
            Ends <Moment at={schedule.until} />
          </>
        )}
      </>
    );
  }
  return endsAt === null ? (
    <>Not scheduled</>
  ) : (
    <>
      Ended <Moment at={endsAt} />
    </>
  );
}

function Silences() {
  const silences = useAll('/v1/silences', 200, { everyMs: 15_000 });
  const { data, reload } = silences;
  const nameOf = useNamesOf((data ?? []).flatMap(({ match }) => match.monitors ?? []));
  return (
    <div>
      <Section title="Silences" aside={<QuietButton kind="silence" subject={null} />}>
        <LoadState of={silences} />
        {data?.length === 0 && <Empty>No silences</Empty>}
        {data !== null && data.length > 0 && (
          <ul className="rows">
            {data.map((one) => (
              <SilenceRow key={one.id} {...one} nameOf={nameOf} reload={reload} />
            ))}
          </ul>
        )}
      </Section>
    </div>
  );
}

export function SilenceRow({
  reload,
  nameOf,
  ...silence
}: SilenceResource & Named & { readonly reload: () => void }) {
  const mayWrite = useMay('incidents:write');
  const { id, match, state, reason, createdBy } = silence;
  return (
    <li>
      <div className="grow">
        <b>{namesOf(match, nameOf)}</b> <span className="tag">{state}</span>
        <p>
          <bdi>{reason}</bdi>{' '}
          <span className="muted">
            by <bdi>{createdBy}</bdi>
          </span>
        </p>
        <p className="muted">
          <SilenceSpan {...silence} />
        </p>
      </div>
      {mayWrite && state !== 'ended' && (
        <ActionButton work={() => remove(route('/v1/silences/{id}', { id })).then(reload)}>
          End
        </ActionButton>
      )}
    </li>
  );
}
