/** Baselines are saved so that a restart neither loses them nor learns an ongoing flood as normal. */
import { join } from 'node:path';
import type { FloodBaseline } from '@trustmonitor/alerting';
import { Count, Strict, parserOf } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import Type from 'typebox';
import { StateFile } from '../state-file.ts';

const rates = { address: Count, network: Count, all: Count };
const Baseline = Strict({
  atMs: Type.Number(),
  recent: Type.Array(Strict({ ...rates, errors: Count, addresses: Count, networks: Count })),
  peaks: Type.Array(Strict({ ...rates, hour: Count })),
  floodedMinutes: Count,
});
const parser = parserOf(Type.Record(Type.String(), Baseline), 'message.malformed');

/** By service. */
export type BaselinesFile = StateFile<Record<string, FloodBaseline>>;

export const baselinesFile = (folder: string, log: Logger): BaselinesFile =>
  new StateFile<Record<string, FloodBaseline>>(join(folder, 'baselines.json'), parser, log);
