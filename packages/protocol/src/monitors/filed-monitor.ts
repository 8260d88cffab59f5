import Type, { type Static } from 'typebox';
import { MonitorMaintenanceInput } from '../resources/maintenance.ts';
import { MonitorInput } from './monitor-input.ts';
import { Strict } from '../schema.ts';

/** A monitor in a monitors file, with its inline maintenance windows. */
export const FiledMonitor = Strict({
  ...MonitorInput.properties,
  maintenance: Type.Optional(Type.Array(MonitorMaintenanceInput, { maxItems: 16 })),
});
export type FiledMonitor = Static<typeof FiledMonitor>;
