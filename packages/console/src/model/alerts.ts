/** The `alerts` of a monitor or an SLO. */
import { asFields, asList, type Fields } from './fields.ts';

export const asAlerts = ({ alerts }: Fields): readonly Fields[] => asList(alerts).map(asFields);

/** Those that stay keep their delays and reminders. */
export function withRecipients(alerts: readonly Fields[], names: readonly string[]): Fields[] {
  return names.flatMap((name) => {
    const kept = alerts.filter(({ notify }) => notify === name);
    return kept.length > 0 ? kept : [{ notify: name }];
  });
}
