/** A heartbeat monitor's ping URL, usage examples and recent pings. */
import { route } from '@trustmonitor/client';
import type { HeartbeatCheck, MonitorResource, PingResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { useResource } from '../api/resource.ts';
import { duration } from '../model/words.ts';
import { Choice, Copyable, Section } from '../parts/basics.tsx';
import { Mark, type Tone } from '../parts/mark.tsx';
import { Ago } from '../parts/time.tsx';

/** Poll quickly while the user waits for the first ping. */
const WAITING_MS = 2_000;
const READ_EVERY_MS = 15_000;
const MAX_SHOWN = 5;

export function HeartbeatSection({ monitor }: { readonly monitor: MonitorResource }) {
  const [hasPinged, setHasPinged] = useState(false);
  const { data } = useResource(route('/v1/monitors/{id}/pings', { id: monitor.id }), {
    everyMs: hasPinged ? READ_EVERY_MS : WAITING_MS,
  });
  const pings = data?.data ?? [];
  if (pings.length > 0 && !hasPinged) setHasPinged(true);
  const { pingUrl } = monitor;
  return (
    <Section title="Heartbeat">
      <div className="heartbeat">
        {data !== null && <Newest ping={pings.find(({ kind }) => kind !== 'log') ?? null} />}
        {pingUrl === null ? (
          <p className="muted">The ping address is visible to those who may edit monitors.</p>
        ) : (
          <Snippets url={pingUrl} curl={monitor.pingMethod === 'POST' ? 'curl -X POST' : 'curl'} />
        )}
        {pings.length > 0 && <PingList pings={pings.slice(0, MAX_SHOWN)} />}
      </div>
    </Section>
  );
}

/** `every 5 min, 1 min grace`. */
export function expectation({ heartbeat }: Pick<HeartbeatCheck, 'heartbeat'>): string {
  const when =
    'cron' in heartbeat
      ? `at ${heartbeat.cron} (${heartbeat.timezone})`
      : `every ${duration(heartbeat.periodMs)}`;
  return `${when}, ${duration(heartbeat.graceMs)} grace`;
}

/** The rows of a heartbeat's configuration. */
export function heartbeatFacts(
  { heartbeat }: Pick<HeartbeatCheck, 'heartbeat'>,
  { pingMethod }: MonitorResource,
) {
  const { maxRunMs } = heartbeat;
  return [
    { name: 'Expected', value: expectation({ heartbeat }) },
    maxRunMs !== undefined && { name: 'Maximum runtime', value: duration(maxRunMs) },
    pingMethod !== undefined && { name: 'Pings', value: `${pingMethod} only` },
  ];
}

function Newest({ ping }: { readonly ping: PingResource | null }) {
  return (
    <p className="first-ping" role="status">
      {ping === null ? (
        <>
          <i aria-hidden="true" /> Waiting for the first ping…
        </>
      ) : (
        <>
          <Mark tone={PINGS[ping.kind].tone} label="" /> Last ping <Ago at={ping.at} />
        </>
      )}
    </p>
  );
}

const KINDS = [
  ['curl', 'curl'],
  ['cron', 'cron'],
  ['script', 'Start and exit code'],
] as const;

type Kind = (typeof KINDS)[number][0];

/** The URL needs no shell quoting: its secret is base64url. */
const LINES: Readonly<Record<Kind, (url: string, curl: string) => string>> = {
  curl: (url, curl) => `${curl} -fsS -m 10 --retry 5 ${url}`,
  cron: (url, curl) =>
    `0 3 * * * /path/to/job.sh && ${curl} -fsS -m 10 --retry 5 -o /dev/null ${url}`,
  script: (url, curl) =>
    `${curl} -fsS -m 10 ${url}/start; /path/to/job.sh; ${curl} -fsS -m 10 --retry 5 ${url}/$?`,
};

function Snippets({ url, curl }: { readonly url: string; readonly curl: string }) {
  const [kind, setKind] = useState<Kind>('curl');
  return (
    <>
      <Copyable text={url} label="ping address" />
      <Choice label="Example" value={kind} options={KINDS} onValue={setKind} />
      <Copyable text={LINES[kind](url, curl)} label="example" />
    </>
  );
}

const PINGS: Readonly<Record<PingResource['kind'], { tone: Tone; label: string }>> = {
  ok: { tone: 'up', label: 'Success' },
  fail: { tone: 'down', label: 'Failed' },
  start: { tone: 'pending', label: 'Started' },
  log: { tone: 'pending', label: 'Log' },
};

function PingList({ pings }: { readonly pings: readonly PingResource[] }) {
  return (
    <ul className="rows">
      {pings.map(({ at, kind, exitCode, runMs, output }) => (
        <li key={`${at} ${kind}`}>
          <Mark tone={PINGS[kind].tone} label="" size={13} />
          <span className="grow">
            {PINGS[kind].label}
            {exitCode !== null && `, exit code ${exitCode}`}
            {runMs !== null && `, ran ${duration(runMs)}`}
            {output !== null && (
              <details>
                <summary>Output</summary>
                <pre tabIndex={0}>{output}</pre>
              </details>
            )}
          </span>
          <span className="muted">
            <Ago at={at} />
          </span>
        </li>
      ))}
    </ul>
  );
}
