/** What "Set schedule" sends, and how its toast names that. */
import { pickBy } from '@trustmonitor/protocol';

/** As typed. What is empty stays unchanged. */
export interface Schedule {
  readonly interval: string;
  readonly timeout: string;
  readonly after: string;
  readonly regions: string[];
}

const TIMES = [
  ['interval', 'interval'],
  ['timeout', 'timeout'],
  ['after', 'time before paging'],
] as const;

/** Throws for a number without a unit. The API reads it as seconds, but people often mean minutes. */
export function writeSchedule(schedule: Schedule) {
  for (const [key, name] of TIMES) {
    const text = schedule[key].trim();
    if (Number(text) > 0) throw new Error(`The ${name} needs a unit: write ${text}s or ${text}m.`);
  }
  const { interval, timeout, after, regions } = schedule;
  return {
    ...pickBy({ interval, timeout }, (text) => text.trim() !== ''),
    ...(after.trim() !== '' && { confirm: { after } }),
    ...(regions.length > 0 && { regions }),
  };
}

/** `interval 5m, timeout 10s`, of a schedule that the server has accepted. */
export function describeSchedule(schedule: Schedule): string {
  const times = TIMES.filter(([key]) => schedule[key].trim() !== '').map(
    ([key, name]) => `${name} ${schedule[key].trim()}`,
  );
  const regions = schedule.regions.map((one) => (one === '*' ? 'all public regions' : one));
  return [...times, ...(regions.length > 0 ? [`from ${regions.join(', ')}`] : [])].join(', ');
}
