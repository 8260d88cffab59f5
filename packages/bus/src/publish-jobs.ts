/** Sends a message of jobs to one agent of a region. */
import { errors } from '@nats-io/transport-node';
import { directJobSubject, jobSubject } from '@trustmonitor/protocol';
import type { Bus } from './reconnecting-connection.ts';

/** How long the broker has to say that nobody listens. */
const BOUNCE_MS = 2_000;

/**
 * The broker chooses the agent, unless the `preferred` one listens. Agents never reply: the message is a request only
 * because the broker answers those at once when nobody is subscribed, as after the agent has stopped.
 */
export function publishJobs(
  bus: Bus,
  region: string,
  data: Uint8Array,
  preferred: string | null,
): void {
  const toAny = (): boolean => bus.publish(jobSubject(region), data);
  if (preferred === null) return void toAny();
  bus
    .request(directJobSubject(preferred), data, BOUNCE_MS)
    .catch((error: unknown) => hasBounced(error) && toAny())
    // The connection has closed meanwhile. A lost job is an abstention, and its round asks again.
    .catch(() => undefined);
}

const hasBounced = (error: unknown): boolean =>
  error instanceof Error &&
  error.cause instanceof errors.RequestError &&
  error.cause.isNoResponders();
