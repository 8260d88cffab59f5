/** Keeps the rotations that follow a calendar up to date. While one fails, its last events stay in force. */
import { OutboundError, type OutboundClient } from '@trustmonitor/outbound';
import { DAY_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { findPerson, loadPeople } from './people.ts';
import { selectDueCalendars, updateCalendar, type CalendarSource } from './rotations-table.ts';
import { outside } from '../../platform/runtime/outside.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { polled } from '../../platform/store/has-rows.ts';

const READ_EVERY_MS = 5 * MINUTE_MS;
const TIMEOUT_MS = 10_000;
const MAX_MIB = 16;
/** Outlook answers HTTP 500 unless it sees a browser: github.com/nextcloud/server/issues/54799. */
const USER_AGENT = 'Mozilla/5.0 (X11; Linux x86_64) Chrome/139.0.0.0 TrustMonitor';
/** The period of a rotation's calendar that is kept, and of a person's that is served. */
export const CALENDAR = { backMs: 30 * DAY_MS, aheadMs: 120 * DAY_MS };

export class CalendarReader extends BackgroundJob<TaskDeps> {
  protected readonly plan = {
    name: 'read-on-call-calendars',
    /** An applied file's calendar is read before its gap would be notified. */
    everyMs: 20_000,
  };

  async run(): Promise<void> {
    const { database, clock } = this.deps;
    const before = new Date(clock() - READ_EVERY_MS);
    for (const due of await selectDueCalendars(polled(database), before)) {
      if (!this.isStopping) await readCalendar(this.deps, due);
    }
  }
}

/** Stores its events, or why there are none. */
export async function readCalendar(
  { database, clock }: TaskDeps,
  { definition: rotation, isPublicOnly }: CalendarSource,
): Promise<void> {
  const { ical, timezone } = rotation;
  if (ical === undefined) return;
  const period = {
    fromMs: clock() - CALENDAR.backMs,
    untilMs: clock() + CALENDAR.aheadMs,
    timezone,
  };
  const people = await loadPeople(database);
  const hasAccount = (who: string): boolean => findPerson(people, who) !== null;
  const outcome = await download(
    isPublicOnly ? outside.editorsCalendar : outside.adminsCalendar,
    ical,
  )
    .then(async (file) => (await import('./ical/read.ts')).readShifts(file, period, hasAccount))
    .catch((error: unknown) => ({ error: wordsOf(error, isPublicOnly) }));
  await updateCalendar(database, rotation, outcome);
}

/** Without the address, which is a credential. */
function wordsOf(error: unknown, isPublicOnly: boolean): string {
  if (error instanceof OutboundError && error.code === 'EFORBIDDEN') {
    return isPublicOnly
      ? 'its address is private, or redirects to one. Use a public address, or have an admin save the rotation in the console'
      : 'it is on a link-local address, or redirects to another host that is private. Save that host’s address instead';
  }
  if (error instanceof OutboundError) return `its server cannot be reached (${error.code})`;
  return error instanceof Error ? error.message : 'unknown error';
}

async function download(client: OutboundClient, url: string): Promise<Buffer> {
  const reply = await client.request(url.replace(/^webcal:/, 'https:'), {
    headers: { accept: 'text/calendar, */*', 'user-agent': USER_AGENT },
    followRedirects: true,
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  if (!reply.ok) {
    reply.discard();
    throw new Error(`its server answers HTTP ${reply.status}`);
  }
  const body = await reply.bytes(MAX_MIB * 2 ** 20);
  if (body === null) throw new Error(`it is larger than ${MAX_MIB} MiB`);
  return body;
}
