/** Prepares an alert's message for its reader. With and without the database, only the source of the `View` differs. Pure. */
import { isIncident } from './kinds/incident.ts';
import { isWarning } from './kinds/warning.ts';
import type { WithheldMessage } from './kinds/withheld.ts';
import { closeUnseen, limitAlert, withPresentMonitor } from './limited.ts';
import type { AlertMessage } from './story.ts';
import { fitNotice, fitOthers, withhold } from './withheld.ts';

type Sees = (monitor: string) => boolean;

/** What one reader may know of one alert. `formerName`: what its monitor was called while it was theirs. */
export type View = { readonly formerName?: string | undefined } & (
  | { readonly of: 'everything' }
  | { readonly of: 'teams'; readonly sees: Sees; readonly isOwn: boolean; readonly apiUrl: string }
  /** `findOwn` returns a monitor as it is now, if the channel has it. */
  | { readonly of: 'limited'; readonly findOwn: Parameters<typeof withPresentMonitor>[1] }
);

/** Null if the reader gets nothing, which only a limited channel can. */
export function prepareAlert(
  alert: AlertMessage,
  view: View,
): AlertMessage | WithheldMessage | null {
  switch (view.of) {
    case 'everything':
      return alert;
    case 'teams': {
      const fitted = fitToTeams(alert, view.sees);
      return view.isOwn ? fitted : withhold(fitted, view.apiUrl, view.formerName);
    }
    case 'limited': {
      const sees: Sees = (id) => Boolean(view.findOwn(id));
      return (
        limitAlert(withPresentMonitor(alert, view.findOwn), sees) ??
        closeUnseen(alert, view.formerName)
      );
    }
  }
}

/** Leaves out the monitors of other teams. */
export function fitToTeams(alert: AlertMessage, sees: Sees): AlertMessage {
  // A cause may name a monitor that failed at the same time.
  if (isIncident(alert)) return { ...alert, cause: null, ...fitOthers(alert, sees) };
  return isWarning(alert) ? { ...alert, ...fitOthers(alert, sees) } : fitNotice(alert, sees);
}
