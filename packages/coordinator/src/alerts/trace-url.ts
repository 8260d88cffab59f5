/** The link to a round's trace. */
import { traceIdOf, type Uuid7 } from '@trustmonitor/protocol';

/** The required placeholder in TM_TRACE_URL_TEMPLATE. */
export const TRACE_ID_PLACEHOLDER = '{traceId}';

export function traceUrlOf(round: Uuid7, template: string | null): string | null {
  return template === null ? null : template.replaceAll(TRACE_ID_PLACEHOLDER, traceIdOf(round));
}
