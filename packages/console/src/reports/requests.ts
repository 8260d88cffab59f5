/** What a request for a report names. */
import type { ReportPresentation } from '@trustmonitor/protocol';

/** What a report is about. */
export type Reported =
  | { readonly monitor: string }
  | { readonly group: string }
  | { readonly client: string };

/** With how its report is shown. */
export type Subject = Reported & ReportPresentation;

/** Without what is empty or the default. */
export const presentationOf = (timezone = '', statusPage = ''): ReportPresentation => ({
  ...(timezone !== '' && timezone !== 'UTC' && { timezone }),
  ...(statusPage !== '' && { statusPage }),
});
