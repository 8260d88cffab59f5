/** Onboarding: create the first monitor, see its verdict, and set up alerts. */
import { route } from '@trustmonitor/client';
import type { CheckEvent, RegionResource } from '@trustmonitor/protocol';
import { useEffect, useState } from 'react';
import { runCheck } from '../api/check-stream.ts';
import { createMonitor } from '../api/create-monitor.ts';
import { useLive } from '../api/live.ts';
import { useResource } from '../api/resource.ts';
import { advance, NOT_STARTED } from '../model/check-run.ts';
import { stateOf } from '../model/monitor-filter-and-sort.ts';
import { nameFor } from '../model/new-id.ts';
import { latency, plural } from '../model/words.ts';
import { Link, setQuery, useQuery } from '../navigation.tsx';
import { ErrorMessage } from '../parts/basics.tsx';
import { ActionForm, Submit } from '../parts/form.tsx';
import { Mark, type Tone } from '../parts/mark.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { AlertTiles } from '../alerts/alert-tiles.tsx';
import { SharedMachines } from '../parts/shared-machines.tsx';

/** The id of the monitor just created, kept in the URL to survive a reload. */
export const useWelcome = (): string | null => useQuery().get('welcome');

interface Seen {
  readonly tone: Tone;
  readonly latencyUs: number | null;
}

/** By monitor and region. */
type Lights = ReadonlyMap<string, Seen>;

export function FirstRun({ regions }: { readonly regions: readonly RegionResource[] }) {
  const made = useWelcome();
  const mayCreate = useMay('monitors:write');
  const [lights, setLights] = useState<Lights>(new Map());
  // Subscribe early: the first votes may arrive before the monitor's id does.
  useLive((event) => {
    if (event.type !== 'vote.cast' || event.vote === 'abstain') return;
    const { monitor, region, vote, latencyUs } = event;
    setLights((before) => new Map(before).set(`${monitor} ${region}`, { tone: vote, latencyUs }));
  });
  const alive = regions.filter((region) => region.alive > 0);
  if (!mayCreate)
    return (
      <div className="first">
        <h1>No monitors of your own yet</h1>
        <p className="lead">Ask an editor or an admin to add one.</p>
      </div>
    );
  return (
    <div className="first">
      {made === null ? <UrlForm regions={alive.length} /> : <Welcome id={made} />}
      <ul className="lights" aria-label="Regions">
        {alive.map(({ region }) => {
          const seen = lights.get(`${made ?? ''} ${region}`);
          return (
            <li
              key={region}
              data-region={region}
              className={seen === undefined ? 'tone-pending' : `tone-${seen.tone} lit`}
            >
              <Mark tone={seen?.tone ?? 'pending'} label={seen?.tone ?? 'waiting'} size={20} />
              <b>{region}</b>
              <span>{seen === undefined ? 'ready' : latency(seen.latencyUs)}</span>
            </li>
          );
        })}
      </ul>
      <SharedMachines regions={alive} />
      {made === null && (
        <Link to={paths.import} className="button">
          Import from Uptime Kuma and others
        </Link>
      )}
      {made !== null && (
        <>
          <AlertTiles />
          <Link to={paths.overview} className="button primary">
            Go to overview
          </Link>
        </>
      )}
    </div>
  );
}

function UrlForm({ regions }: { readonly regions: number }) {
  const [url, setUrl] = useState('');
  const [failed, setFailed] = useState<{ url: string; why: string } | null>(null);
  const hasFailed = failed?.url === url;
  const submit = async (): Promise<void> => {
    const input = inputOf(url.trim());
    const why = hasFailed ? null : await findFailure(input.url);
    if (why === null) setQuery({ welcome: (await createMonitor(input)).id });
    else setFailed({ url, why: `${input.url} is down: ${why}.` });
  };
  return (
    <>
      <h1>What do you want to monitor?</h1>
      <ActionForm work={submit} hasErrorBelow>
        <input
          type="text"
          inputMode="url"
          autoCapitalize="none"
          spellCheck={false}
          aria-label="URL"
          placeholder="shop.example"
          required
          autoFocus
          value={url}
          onChange={(event) => setUrl(event.target.value)}
        />
        <Submit>{hasFailed ? 'Create anyway' : 'Create monitor'}</Submit>
      </ActionForm>
      {hasFailed && (
        <p className="warn" role="alert">
          <bdi>{failed.why}</bdi> Check the address, and whether it begins with http:// or https://.
        </p>
      )}
      <p className="lead">
        {regions === 0 ? (
          <>
            No agents connected yet. <Link to={paths.regions}>Add an agent</Link> to start
            monitoring.
          </>
        ) : (
          <>
            Checked every 30 s from {plural(regions, 'region')}. First result in a few seconds.
            <br />
            Something other than a web page? <Link to={paths.newMonitor}>All types</Link>
          </>
        )}
      </p>
    </>
  );
}

const TEST_LIMIT_MS = 15_000;

/** A mistyped address would open an incident, which stays in the history. Null also if it cannot be tested. */
async function findFailure(url: string): Promise<string | null> {
  let run = NOT_STARTED;
  const note = (event: CheckEvent): void => {
    run = advance(run, event);
  };
  await runCheck({ url }, note, AbortSignal.timeout(TEST_LIMIT_MS)).catch(() => undefined);
  if (run.verdict?.verdict !== 'down') return null;
  const [failure] = run.regions.flatMap(({ attempts }) => attempts.at(-1)?.result.failure ?? []);
  return failure?.detail ?? 'no answer';
}

const READ_EVERY_MS = 2_000;

/** Polls until the first verdict. */
function Welcome({ id }: { readonly id: string }) {
  const [isDecided, setDecided] = useState(false);
  const { data, error } = useResource(route('/v1/monitors/{id}', { id }), {
    ...(isDecided ? {} : { everyMs: READ_EVERY_MS }),
    on: (event) => 'monitor' in event && event.monitor === id && event.type !== 'vote.cast',
  });
  const state = data === null ? 'pending' : stateOf(data);
  useEffect(() => setDecided(state !== 'pending'), [state]);
  if (error !== null) return <ErrorMessage error={error} />;
  return (
    <>
      <h1>
        <Mark tone={state} label="" size={30} /> {data?.name ?? id}{' '}
        {state === 'pending' ? 'is being checked' : `is ${state}`}
      </h1>
      <p className="lead">
        <Link to={paths.monitor(id)}>
          {state === 'unknown' ? 'See why it cannot be checked' : 'Open monitor'}
        </Link>
      </p>
    </>
  );
}

/** Names the monitor after its address. The server validates the URL. */
function inputOf(text: string): { name: string; url: string } {
  const url = /^[a-z][a-z0-9+.-]*:\/\//i.test(text) ? text : `https://${text}`;
  return { name: nameFor(text) || 'First monitor', url };
}
