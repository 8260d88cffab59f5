/** Times without notifications: scheduled maintenance, and silences. */
import type { MaintenanceResource, SilenceResource } from '@trustmonitor/protocol';
import { getAll, remove, write } from '../api/client.ts';
import { useRead } from '../api/resource.ts';
import { recurrenceOf } from '../model/quiet-time.ts';
import { namesOf } from '../model/selector.ts';
import { ActButton } from '../parts/act.tsx';
import { Empty, Fault, Loading, PageHead, Section } from '../parts/basics.tsx';
import { In, Moment } from '../parts/time.tsx';
import { useMay } from '../session.tsx';
import { NewMaintenance, NewSilence } from './new-quiet-time.tsx';

export function MaintenancePage() {
  const mayPlan = useMay('maintenance:write');
  const maySilence = useMay('incidents:write');
  const windows = useRead<MaintenanceResource[]>(
    'maintenance',
    (signal) => getAll<MaintenanceResource>('/v1/maintenance', 500, signal),
    { everyMs: 15_000 },
  );
  const silences = useRead<SilenceResource[]>(
    'silences',
    (signal) => getAll<SilenceResource>('/v1/silences', 200, signal),
    { everyMs: 15_000 },
  );
  return (
    <>
      <PageHead
        title="Maintenance and silences"
        lead="Maintenance is published on status pages and can be excluded from uptime. A silence only stops notifications."
      />
      <div className="columns">
        <div>
          <Section title="Maintenance">
            {windows.error !== null && <Fault error={windows.error} retry={windows.reload} />}
            {windows.data === null ? (
              <Loading />
            ) : (
              <Windows windows={windows.data} mayWrite={mayPlan} reload={windows.reload} />
            )}
          </Section>
          {mayPlan && <NewMaintenance onMade={windows.reload} />}
        </div>
        <div>
          <Section title="Silences">
            {silences.error !== null && <Fault error={silences.error} retry={silences.reload} />}
            {silences.data === null ? (
              <Loading />
            ) : (
              <Silences silences={silences.data} mayWrite={maySilence} reload={silences.reload} />
            )}
          </Section>
          {maySilence && <NewSilence onMade={silences.reload} />}
        </div>
      </div>
    </>
  );
}

interface WindowsProps {
  readonly windows: readonly MaintenanceResource[];
  readonly mayWrite: boolean;
  readonly reload: () => void;
}

function Windows({ windows, mayWrite, reload }: WindowsProps) {
  if (windows.length === 0) return <Empty>No maintenance scheduled</Empty>;
  return (
    <ul className="rows">
      {windows.map(({ id, state, reason, nextAt, occurrences, selector, schedule, uptime }) => (
        <li key={id}>
          <div className="grow">
            <b>{id}</b> <span className="tag">{state}</span>
            <p dir="auto">{reason}</p>
            {schedule.type === 'cron' && <p>{recurrenceOf({ schedule })}</p>}
            <p className="muted">
              <When
                state={state}
                nextAt={nextAt}
                endsAt={occurrences.at(-1)?.endsAt ?? null}
              /> ·{' '}
              {namesOf(selector)} · uptime {uptime === 'excluded' ? 'excluded' : 'included'}
            </p>
          </div>
          {mayWrite && state === 'running' && (
            <ActButton
              confirm="End it now?"
              work={async () => {
                await write('POST', `/v1/maintenance/${id}/end`, undefined);
                reload();
              }}
            >
              End
            </ActButton>
          )}
          {mayWrite && state === 'planned' && (
            <ActButton
              confirm="Cancel this maintenance?"
              work={async () => {
                await remove(`/v1/maintenance/${id}`);
                reload();
              }}
            >
              Cancel maintenance
            </ActButton>
          )}
        </li>
      ))}
    </ul>
  );
}

interface WhenProps extends Pick<MaintenanceResource, 'state' | 'nextAt'> {
  readonly endsAt: string | null;
}

function When({ state, nextAt, endsAt }: WhenProps) {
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

interface SilencesProps {
  readonly silences: readonly SilenceResource[];
  readonly mayWrite: boolean;
  readonly reload: () => void;
}

function Silences({ silences, mayWrite, reload }: SilencesProps) {
  if (silences.length === 0) return <Empty>No silences</Empty>;
  return (
    <ul className="rows">
      {silences.map(({ id, match, state, from, until, reason, createdBy }) => (
        <li key={id}>
          <div className="grow">
            <b>{namesOf(match)}</b> <span className="tag">{state}</span>
            <p>
              <bdi>{reason}</bdi>{' '}
              <span className="muted">
                by <bdi>{createdBy}</bdi>
              </span>
            </p>
            <p className="muted">
              <Moment at={from} /> to <Moment at={until} />
            </p>
          </div>
          {mayWrite && state !== 'ended' && (
            <ActButton
              confirm="End it now?"
              work={async () => {
                await remove(`/v1/silences/${id}`);
                reload();
              }}
            >
              End
            </ActButton>
          )}
        </li>
      ))}
    </ul>
  );
}
