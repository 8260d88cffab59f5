/** Asks the API what `trustmonitor doctor` asks it. */
import { route } from '@trustmonitor/client';
import type { Scope } from '@trustmonitor/protocol';
import { diagnose, warn } from '@trustmonitor/protocol/diagnosis';
import { get, getAll } from '../api/client.ts';
import { asError } from '../model/errors.ts';
import { gapWords } from '../recipients/gap-words.ts';

const MAX_ROWS = 2_000;

export async function readDiagnosis(may: (scope: Scope) => boolean, signal: AbortSignal) {
  const system = await get('/v1/system', signal);
  // The page is needed most while something is broken, so it shows what it can get.
  const errors = new Set<string>();
  const ask = async <T>(scope: Scope, read: () => Promise<T>): Promise<T | null> => {
    try {
      return may(scope) ? await read() : null;
    } catch (error) {
      errors.add(asError(error).message);
      return null;
    }
  };
  const [agents, openNotices, unknownMonitors, borrowed, gaps, witnesses, joinTokens, sharing] =
    await Promise.all([
      ask('agents:read', () => getAll('/v1/agents', MAX_ROWS, signal)),
      ask('agents:read', () => getAll(route('/v1/notices', { state: 'open' }), MAX_ROWS, signal)),
      ask('monitors:read', () =>
        getAll(route('/v1/monitors', { verdict: 'unknown' }), MAX_ROWS, signal),
      ),
      ask('agents:read', () => get('/v1/borrowed-places', signal)),
      ask('channels:read', () => getAll('/v1/gaps', MAX_ROWS, signal)),
      ask('agents:read', () => get('/v1/log/witnesses', signal)),
      ask('agents:read', () => getAll('/v1/join-tokens', MAX_ROWS, signal)),
      ask('read', () => get('/v1/sharing', signal)),
    ]);
  const mail = await ask('read', () => get('/v1/mail-shortfalls', signal));
  const findings = [
    ...diagnose({
      system,
      agents,
      openNotices,
      // The console shows names instead of ids, and On call lists what each problem concerns.
      unknownMonitors: unknownMonitors?.map((one) => ({ ...one, id: one.name })) ?? null,
      gaps:
        gaps?.map((one) => ({ ...one, ...gapWords(one), monitors: [], slos: [], sources: [] })) ??
        null,
      borrowed,
      witnesses,
      joinTokens,
      sharing,
      mail,
    }),
    ...[...errors].map((why) =>
      warn('incomplete', `some checks did not run: ${why}`, 'reload this page'),
    ),
  ];
  return { coordinator: system.coordinator, findings };
}
