/** A service is a unit of deployment, defined only by the `service` label of its monitors. */
import Type, { type Static } from 'typebox';

export const SERVICE_LABEL = 'service';

/** Kubernetes label syntax, so that no name looks like a selector pattern. */
export const ServiceName = Type.String({
  pattern: '^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$',
  examples: ['checkout'],
});
export type ServiceName = Static<typeof ServiceName>;
