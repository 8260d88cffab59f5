import Type, { type Static } from 'typebox';
import { LoggedEnvelope } from '../evidence-schemas/bundle.ts';
import { Envelope } from '../evidence-schemas/envelope.ts';
import { Count, Nullable, Strict } from '../schema.ts';

/** A monitor's logged documents, with the data to check that they are complete. */
export const MonitorLogResource = Strict({
  salt: Type.String({ maxLength: 64, description: "Finds the monitor's markers in the log." }),
  rule: LoggedEnvelope,
  documents: Type.Array(Envelope, {
    description: 'Incident records and uptime reports, in the order of the log.',
  }),
  next: Nullable(Count),
});
export type MonitorLogResource = Static<typeof MonitorLogResource>;
