/** A time in a request. Its handler gets a `Timestamp`, however it was written. */
import { cleanedBy } from '../parsing/text.ts';
import { Instant } from '../values/time-schemas.ts';
import { formatTimestamp, parseInstant } from '../values/time.ts';

/** PostgreSQL has no year 0, and a later year than 9999 has no RFC 3339 form. */
const STORABLE = /^(?!0000)\d{4}-/;

export const RequestTime = (description?: string) =>
  cleanedBy(Instant(description), (text) => {
    const ms = parseInstant(text);
    const time = ms === null ? '' : formatTimestamp(ms);
    // The schema refuses the empty text, and shows the form.
    return STORABLE.test(time) ? time : '';
  });
