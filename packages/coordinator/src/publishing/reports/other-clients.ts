/**
 * Signed files cannot be redacted, so one that would name another client is withheld. This applies to a monitor that has, or
 * has left, a client, an SLA with a selector or a limited channel.
 */
import { overlap, parseUptimeStatement, payloadOf, type Span } from '@trustmonitor/evidence';
import {
  MAX_MAINTENANCE,
  MAX_REPORTED,
  PAYLOAD_TYPES,
  TrustMonitorError,
  uuid7Time,
  type Uuid7,
} from '@trustmonitor/protocol';
import { selectProofLink, type ProofLink } from '../../alerting/incidents/proof-links-table.ts';
import { selectOccurrencesWithin } from '../../history/maintenance/occurrences-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectIncident } from '../../platform/store/incidents.ts';
import {
  Tenures,
  isGuarded,
  isHandover,
  type Part,
  type Reader,
  type Tenure,
} from '../../platform/store/tenures/index.ts';
import { selectRevisionSpans, selectRevisionsWithin } from './history-table.ts';
import { chooseAnnouncements } from './maintenance.ts';
import { findMemberSpans } from './members.ts';
import { selectIncidentsWithin, selectReport } from './reports-table.ts';

const REASONS = {
  member: {
    why: 'it is a composite with a member of another client',
    hint: 'Give it only members of its own group, or of no group.',
  },
  move: {
    why: 'it belonged to another client for some of that time',
    hint: 'The report of its client covers only its time there. Or choose a period that begins after the move.',
  },
  handover: {
    why: 'it moved to another client during the outage',
    hint: 'Share the report of either client, which covers only its time there.',
  },
  maintenance: {
    why: 'its maintenance was announced together with that of another client',
    hint: 'Choose a period without that maintenance.',
  },
} as const;

type Reason = keyof typeof REASONS;

function isOfOtherClient(tenures: Tenures, own: Tenure | undefined, other: Tenure | undefined) {
  if (own === undefined || other === undefined || !isGuarded(own)) return false;
  return isHandover(own, other) && (other.client !== null || tenures.isApart(other, own));
}

/** When these monitors were composites with a member of another client. Their rules and votes name it. */
export async function findSharedSpans(
  db: Queryable,
  ids: readonly string[],
  period: Span,
): Promise<(Span & { readonly id: string })[]> {
  if (ids.length === 0) return [];
  const members = await findMemberSpans(db, await selectRevisionSpans(db, ids, period), period);
  const tenures = await Tenures.read(db, [...new Set(members.flatMap(({ id, of }) => [id, of]))]);
  return members
    .filter(({ id, of, fromMs }) =>
      isOfOtherClient(tenures, tenures.at(of, fromMs), tenures.at(id, fromMs)),
    )
    .map(({ of, fromMs, toMs }) => ({ id: of, fromMs, toMs }));
}

export type ReportReader = Extract<Reader, { asOfMs: number }>;

/** Of these reports, those that their readers must not get. */
export async function findWithheld<T extends Part>(
  db: Queryable,
  parts: readonly T[],
  findReader: (part: Part) => ReportReader,
): Promise<Map<T, Reason>> {
  const tenures = await Tenures.read(
    db,
    parts.map(({ monitor }) => monitor),
  );
  const guarded = parts.filter((part) => {
    const [{ monitor, period }, reader] = [part, findReader(part)];
    return [
      tenures.at(monitor, reader.asOfMs),
      ...tenures.listForeign(reader, monitor, { fromMs: 0, toMs: period.toMs }),
    ].some((one) => one !== undefined && isGuarded(one));
  });
  const shared = await findSharedSpans(
    db,
    guarded.map(({ monitor }) => monitor),
    {
      fromMs: Math.min(...guarded.map(({ period }) => period.fromMs)),
      toMs: Math.max(...guarded.map(({ period }) => period.toMs)),
    },
  );
  const withheld = new Map<T, Reason>();
  for (const part of guarded) {
    const { monitor, period } = part;
    if (shared.some((span) => span.id === monitor && overlap(span, period) > 0))
      withheld.set(part, 'member');
    else if (await hasForeignPast(db, tenures, part, findReader(part))) withheld.set(part, 'move');
    else if (await hasSharedMaintenance(db, monitor, period)) withheld.set(part, 'maintenance');
  }
  return withheld;
}

/** Time under another client is harmless if it had no incident, no maintenance and no other check. */
async function hasForeignPast(
  db: Queryable,
  tenures: Tenures,
  { monitor: id, period }: Part,
  reader: ReportReader,
): Promise<boolean> {
  const foreign = tenures.listForeign(reader, id, { fromMs: 0, toMs: period.toMs - 1 });
  if (foreign.length === 0) return false;
  const occurrences = await selectOccurrencesWithin(db, id, period, MAX_MAINTENANCE);
  if (occurrences.some((one) => !tenures.isFor(reader, id, uuid7Time(one.id)))) return true;
  const listed = new Set(
    (await selectIncidentsWithin(db, id, period, MAX_REPORTED)).map((one) => one.id),
  );
  const { asOfMs } = reader;
  const instant = Math.min(asOfMs, Math.max(period.toMs, tenures.at(id, asOfMs)?.fromMs ?? 0) + 1);
  const [own] = await selectRevisionsWithin(db, id, { fromMs: instant, toMs: instant }, 1);
  for (const tenure of foreign) {
    const span = { fromMs: Math.max(tenure.fromMs, 0), toMs: Math.min(tenure.toMs, period.toMs) };
    const incidents = await selectIncidentsWithin(db, id, span, MAX_REPORTED);
    if (incidents.some((one) => listed.has(one.id))) return true;
    if (overlap(span, period) <= 0) continue;
    const within = { ...span, fromMs: Math.max(span.fromMs + 1, period.fromMs) };
    const revisions = await selectRevisionsWithin(db, id, within, MAX_REPORTED);
    if (revisions.some(({ check }) => check !== own?.check)) return true;
  }
  return false;
}

/** It was announced without parts by an earlier release, or the report was signed before the monitor had a client. */
async function hasSharedMaintenance(db: Queryable, id: string, period: Span): Promise<boolean> {
  const occurrences = await selectOccurrencesWithin(db, id, period, MAX_MAINTENANCE);
  if (occurrences.every(({ monitors }) => monitors.length === 1)) return false;
  const stored = await selectReport(db, id, period);
  const named =
    stored === null
      ? (await chooseAnnouncements(db, id, occurrences)).map((one) => one.id)
      : parseUptimeStatement(
          payloadOf(stored.envelope, PAYLOAD_TYPES.record),
        ).predicate.maintenance.map(({ occurrence }) => occurrence);
  const wholes = occurrences.filter((one) => named.includes(one.id));
  const tenures = await Tenures.read(db, [...new Set(wholes.flatMap(({ monitors }) => monitors))]);
  return wholes.some(({ id: occurrence, monitors }) => {
    const at = (monitor: string) => tenures.at(monitor, uuid7Time(occurrence));
    return monitors.some((other) => isOfOtherClient(tenures, at(id), at(other)));
  });
}

export function refuseShared(what: string, reason: Reason): TrustMonitorError {
  const { why, hint } = REASONS[reason];
  return new TrustMonitorError('evidence.withheld', `${what} would name another client: ${why}`, {
    hint: `${hint} You can still download the signed JSON file for yourself.`,
  });
}

/** The refusal to pass an incident's evidence on, or null. An open incident can still get one. */
async function findRefusal(
  db: Queryable,
  id: Uuid7,
  nowMs: number,
): Promise<TrustMonitorError | null> {
  const incident = await selectIncident(db, id);
  if (incident === null) return null;
  const { monitor, openedAtMs, resolvedAtMs } = incident;
  const span = { fromMs: openedAtMs, toMs: (resolvedAtMs ?? nowMs) + 1 };
  const what = `the evidence of ${monitor}`;
  if ((await findSharedSpans(db, [monitor], span)).length > 0) return refuseShared(what, 'member');
  const tenures = await Tenures.readMoved(db, [monitor]);
  const during = tenures
    .list(monitor)
    .filter(({ fromMs, toMs }) => toMs > openedAtMs && fromMs <= (resolvedAtMs ?? Infinity));
  const isHandedOver = during.some((own) =>
    during.some((other) => isOfOtherClient(tenures, own, other)),
  );
  return isHandedOver ? refuseShared(what, 'handover') : null;
}

/** For a link or a PDF, which are made to be passed on. Throws `evidence.withheld`. */
export async function requireShareable(db: Queryable, id: Uuid7, nowMs: number): Promise<void> {
  const refusal = await findRefusal(db, id, nowMs);
  if (refusal !== null) throw refusal;
}

/** The link that visitors may open. They are not told why one has ended, because the reason is another client. */
export async function findOpenLink(
  db: Queryable,
  id: Uuid7,
  nowMs: number,
): Promise<ProofLink | null> {
  const link = await selectProofLink(db, id);
  return link !== null && (await findRefusal(db, id, nowMs)) === null ? link : null;
}
