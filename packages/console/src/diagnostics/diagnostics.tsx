/** Diagnostics: the health of the monitoring itself, and its keys. */
import { useRegions } from '../api/regions.ts';
import { useResource } from '../api/resource.ts';
import { bytes, capitalised, duration, plural } from '../model/words.ts';
import { Facts, ErrorMessage, Loading, PageHead, Section } from '../parts/basics.tsx';
import { Mark } from '../parts/mark.tsx';
import { Ago } from '../parts/time.tsx';
import { Backup } from './backup.tsx';
import { listFaults } from './faults.ts';
import { Keys } from './keys.tsx';

export function DiagnosticsPage() {
  return (
    <>
      <PageHead
        title="Diagnostics"
        lead={
          <p>
            The health of TrustMonitor itself. For more checks, run <code>trustmonitor doctor</code>
            .
          </p>
        }
      />
      <div className="columns">
        <SystemStatus />
        <Keys />
      </div>
    </>
  );
}

const CHECKS: Readonly<Record<string, string>> = {
  lease: 'Scheduling',
  keyring: 'Regions',
  watching: 'Alerting',
};

/** The readiness check counts shards, which an operator knows as a share of the monitors. */
function describeShare(detail: string): string {
  const [, own, all] = /(\d+) of (\d+) shards/.exec(detail) ?? [];
  if (own === undefined) return capitalised(detail);
  if (own === '0') return 'This coordinator is on standby';
  const share =
    own === all ? 'all' : `about ${Math.round((100 * Number(own)) / Number(all))} % of the`;
  return `This coordinator checks ${share} monitors`;
}

function SystemStatus() {
  const system = useResource('/v1/system', { everyMs: 10_000 });
  const regions = useRegions();
  if (system.data === null || system.error !== null) {
    return (
      <Section title="System status">
        {system.error === null ? <Loading /> : <ErrorMessage error={system.error} />}
      </Section>
    );
  }
  const { coordinator, health, broker, stored } = system.data;
  const checks = [...listFaults(stored, regions), ...health.checks];
  const failing = checks.filter(({ ok }) => !ok).length;
  return (
    <Section
      title="System status"
      aside={failing === 0 ? 'All checks pass' : `${plural(failing, 'check')} failing`}
    >
      <ul className="rows health">
        {checks.map(({ name, ok, detail }) => (
          <li key={name}>
            <Mark tone={ok ? 'up' : 'down'} label={ok ? 'ok' : 'failing'} size={14} />
            <b>{CHECKS[name] ?? capitalised(name)}</b>
            <span className="grow muted">
              {name === 'lease' && ok ? describeShare(detail) : capitalised(detail)}
            </span>
          </li>
        ))}
      </ul>
      <Facts
        facts={[
          { name: 'Version', value: `${coordinator.version}, Node ${coordinator.node}` },
          { name: 'Started', value: <Ago at={coordinator.startedAt} /> },
          { name: 'Check delay', value: duration(coordinator.lagMs) },
          {
            name: 'Broker',
            value: broker.rttMs === null ? 'no response' : `answers in ${duration(broker.rttMs)}`,
          },
          stored !== null && {
            name: 'Database',
            value: `PostgreSQL ${stored.database.version}, ${bytes(stored.database.bytes)}`,
          },
          stored?.backup !== undefined && { name: 'Backup', value: <Backup {...stored.backup} /> },
          stored !== null && {
            name: 'Notifications',
            value: `${stored.outbox.waiting} queued, ${stored.outbox.givenUp} given up in 24 h`,
          },
        ]}
      />
    </Section>
  );
}
