/** Whether a Redis server that answers would serve an application. Nothing is written to find out. */
import type { Impairment } from '../health.ts';
import type { Wire } from '../wire.ts';
import { ask, askSetting } from './resp.ts';

/** The key need not exist. */
export const TRIAL_READ = ['GET', 'trustmonitor:probe'];

export const CANNOT_SAVE: Impairment = {
  words: 'it cannot save to its disk, and by default refuses writes then (MISCONF)',
};

/** Other errors say nothing: a Sentinel has no GET, and a cluster redirects. */
export async function findRefusal(wire: Wire): Promise<Impairment | null> {
  const reply = await ask(wire, TRIAL_READ);
  if ('value' in reply) return null;
  if (/^(?:CLUSTERDOWN|MASTERDOWN|LOADING|BUSY|NOAUTH)\b/.test(reply.error)) {
    return { words: reply.error, refusesReads: true };
  }
  if (!reply.error.startsWith('NOPERM')) return null;
  const isDown = (await readFields(wire, ['CLUSTER', 'INFO'])).get('cluster_state') === 'fail';
  return isDown ? { words: 'the cluster is down (cluster_state:fail)', refusesReads: true } : null;
}

export async function findImpairment(wire: Wire): Promise<Impairment | null> {
  const info = await readFields(wire, ['INFO']);
  if (info.get('master_link_status') === 'down') {
    return { words: 'this replica has lost its master, so its data grows stale' };
  }
  const lost = [...info.values()].flatMap(
    (text) => /^name=([^,]+),status=[so]down/.exec(text)?.[1] ?? [],
  );
  if (lost.length > 0) return { words: `this Sentinel has lost the master of ${lost.join(', ')}` };
  if (info.get('role') !== 'master') return null;
  if (isFull(info)) return { words: 'it has reached maxmemory, and refuses writes (OOM)' };
  if (await lacksReplicas(wire, info))
    return { words: 'it has too few good replicas, and refuses writes (NOREPLICAS)' };
  const saves = [info.get('rdb_last_bgsave_status'), info.get('aof_last_write_status')];
  return saves.includes('err') ? CANNOT_SAVE : null;
}

/** INFO counts the good ones only if some are needed, and does not say how many are. */
async function lacksReplicas(wire: Wire, info: ReadonlyMap<string, string>): Promise<boolean> {
  const good = info.get('min_slaves_good_slaves');
  if (good === undefined) return false;
  return good === '0' || Number(good) < Number(await askSetting(wire, 'min-replicas-to-write'));
}

/** A cache that evicts is at its limit all the time. */
function isFull(info: ReadonlyMap<string, string>): boolean {
  const number = (name: string): number => Number(info.get(name) ?? 0);
  const usedBytes = number('used_memory') - number('mem_not_counted_for_evict');
  const cannotEvict =
    info.get('maxmemory_policy') === 'noeviction' ||
    number('current_eviction_exceeded_time') > 1_000;
  return cannotEvict && number('maxmemory') > 0 && usedBytes > number('maxmemory');
}

/** Empty if the user may not ask. */
async function readFields(wire: Wire, command: readonly string[]): Promise<Map<string, string>> {
  const reply = await ask(wire, command);
  const text = 'value' in reply ? String(reply.value) : '';
  return new Map(
    [...text.matchAll(/^(\w+):(.*)$/gm)].map(([, name = '', value = '']) => [name, value]),
  );
}
