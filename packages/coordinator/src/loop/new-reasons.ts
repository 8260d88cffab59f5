/** Updates and notifies open incidents that fail for another kind of reason. The verdict stays, so nothing is signed. */
import { insertAlertEvents } from '../alerts/alerts-table.ts';
import { announcementOf, summarise } from '../alerts/announce.ts';
import { incidentFacts } from '../alerts/facts.ts';
import type { LinkSettings } from '../alerts/links.ts';
import type { Queryable } from '../store/database.ts';
import { updateReason } from '../store/incidents.ts';
import { selectResults } from '../store/results.ts';
import type { Decisions, IncidentEffect } from './decide.ts';

export async function commitReasons(
  tx: Queryable,
  reasons: Decisions['reasons'],
  links: LinkSettings,
): Promise<void> {
  for (const {
    watched,
    effect: { incident, round },
  } of reasons) {
    const { id, kind: verdict } = incident;
    const at = round.closedAt;
    const effect: IncidentEffect = {
      type: 'incident',
      step: 'update',
      incident,
      verdict,
      rounds: [round],
      at,
    };
    const now = summarise({ watched, effect }, await selectResults(tx, [round.id]));
    const stored = await updateReason(tx, id, now, { keepsCause: false });
    if (stored === null) continue;
    const message = {
      ...announcementOf({ watched, effect }, now, stored, links),
      summary: `${watched.definition.name} is still ${verdict}, now for another reason`,
    };
    const facts = incidentFacts(watched.definition, { id, verdict, regionsDown: now.regionsDown });
    await insertAlertEvents(tx, [{ step: 'updated', facts, message }]);
  }
}
