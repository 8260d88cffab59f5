/** The alerts that can be acknowledged while the other pages lack their database. */
import { route } from '@trustmonitor/client';
import type { FiringAlert } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { useAll } from '../api/resource.ts';
import { ActionButton } from './act.tsx';

const REFRESH = { everyMs: 5_000 };
const MAX_ALERTS = 1_000;

export function FiringAlerts() {
  const { data, reload } = useAll('/v1/firing-alerts', MAX_ALERTS, REFRESH);
  if (data === null || data.length === 0) return null;
  const acknowledge = async ({ kind, id }: FiringAlert): Promise<void> => {
    await write('POST', route(`/v1/${kind}s/{id}/ack`, { id }), {});
    reload();
  };
  return (
    <section className="fault own-problems firing-alerts" aria-label="Firing alerts">
      <p>
        <strong>The database is unavailable.</strong> These alerts are firing, and you can still
        acknowledge them.
      </p>
      {data.map((alert) => (
        <div key={alert.id}>
          <bdi>{alert.summary}</bdi>
          {alert.acknowledgedBy === null ? (
            <ActionButton work={() => acknowledge(alert)}>Acknowledge</ActionButton>
          ) : (
            <span className="muted">
              Acknowledged by <bdi>{alert.acknowledgedBy}</bdi>
            </span>
          )}
        </div>
      ))}
    </section>
  );
}
