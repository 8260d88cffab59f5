/** Times on the On call page, which are in the browser's zone unless a rotation's is named. */

export const OWN_ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone;

const FORMAT = new Intl.DateTimeFormat('en-GB', {
  weekday: 'short',
  day: 'numeric',
  month: 'short',
  hour: '2-digit',
  minute: '2-digit',
});

/** `Mon 4 Jan, 09:00` */
export const shiftTime = (at: string): string => FORMAT.format(new Date(at));

/** As a `datetime-local` input has it. */
export function inputTime(ms: number): string {
  return new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}

/** The last Monday at nine, so that a new rotation begins without a gap. */
export function lastHandover(nowMs: number): string {
  const day = new Date(nowMs);
  day.setDate(day.getDate() - ((day.getDay() + 6) % 7));
  day.setHours(9, 0, 0, 0);
  if (day.getTime() > nowMs) day.setDate(day.getDate() - 7);
  return inputTime(day.getTime());
}
