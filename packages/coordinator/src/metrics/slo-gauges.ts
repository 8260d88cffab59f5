/** Gauges of SLO status. */
import type { SloResource } from '@trustmonitor/protocol';
import { loadObjectives } from '../slo/objectives.ts';
import { statusesOf } from '../slo/status.ts';
import { CachedGauges, type GaugesParts } from './cached-gauges.ts';

export class SloGauges extends CachedGauges<SloResource> {
  constructor(parts: GaugesParts) {
    const { database, limit } = parts;
    super(parts, 'SLOs', async (nowMs) => {
      const objectives = await loadObjectives(database, {});
      return statusesOf(database, objectives.slice(0, limit), nowMs);
    });
  }
}
