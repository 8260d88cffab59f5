/** A time in a request. Its handler gets a `Timestamp`, however it was written. */
import { cleanedBy } from '../parsing/text.ts';
import { Instant } from '../values/time-schemas.ts';
import { formatTimestamp, parseInstant } from '../values/time.ts';

export const RequestTime = (description?: string) =>
  cleanedBy(Instant(description), (text) => {
    const ms = parseInstant(text);
    // The schema then refuses it, and shows the form.
    return ms === null ? '' : formatTimestamp(ms);
  });
