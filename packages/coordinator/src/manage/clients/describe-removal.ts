/** Says what goes with a client, what stays, and which reports it has not got yet. */
import {
  CLIENT_KIND,
  IMPORT_OWNER,
  MAINTENANCE_KIND,
  NAMED_SLA_KIND,
  formatTimestamp,
  type ClientPart,
  type ClientRemoval,
  type ClientRemovalInput,
  type NamedSla,
} from '@trustmonitor/protocol';
import { listSome } from '../../platform/runtime/text.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { restOfMonth, startOfMonth, startOfMonthIn } from '../../publishing/reports/period.ts';
import { selectNamedSlas } from '../../publishing/reports/sla-table.ts';
import { selectFirstUnsentMs } from '../../publishing/sla/deliveries-table.ts';
import type { Referrer } from '../references/referrers.ts';
import type { FoundClient, OwnPart } from './find-client.ts';

const count = (n: number, noun: string): string => `${n} ${noun}${n === 1 ? '' : 's'}`;

const describe = (
  kind: string,
  id: string,
  summary: string,
  owner: string | null = null,
): ClientPart => ({
  kind,
  id,
  summary,
  // No file stands behind what was imported.
  owner: owner === IMPORT_OWNER ? null : owner,
});

const name = ({ resource: { references, kind }, id }: Referrer): string =>
  `The ${references?.noun ?? kind.singular} ${id}`;

function describeOwn(part: OwnPart): ClientPart {
  const { resource, id, definition, subscribers, owner } = part;
  const email = resource.kind === NAMED_SLA_KIND ? (definition as NamedSla).email : undefined;
  const subscribed = subscribers === 0 ? '' : `, with its ${count(subscribers, 'subscriber')}`;
  const mailed = email === undefined ? '' : `, with its monthly report to ${listSome(email.to)}`;
  return describe(resource.kind.name, id, name(part) + subscribed + mailed, owner);
}

export function describeParts(
  client: FoundClient,
  { deleteMonitors = false }: ClientRemovalInput,
): Pick<ClientRemoval, 'client' | 'removed' | 'kept'> {
  const record = client.client;
  const group = client.group ?? record?.definition.id ?? '';
  const monitors = client.monitors.map(({ definition, owner }) => {
    const summary = `The monitor ${definition.name}${deleteMonitors ? '' : `, without a ${definition.group === client.group ? 'group' : 'client'}`}`;
    return describe('monitor', definition.id, summary, owner);
  });
  const links = [
    ['report_link', client.reportLinks.length, 'a report'],
    ['proof_link', client.proofLinks.length, 'evidence'],
  ] as const;
  return {
    client: record?.definition.id ?? null,
    removed: [
      // A file that lists the client would bring it back.
      ...(record?.owner
        ? [
            describe(
              CLIENT_KIND.name,
              record.definition.id,
              `The client ${record.definition.name}`,
              record.owner,
            ),
          ]
        : []),
      ...client.own.map(describeOwn),
      ...client.monitorSlas.map(({ monitor }) =>
        describe('monitor_sla', monitor, `The SLA of the monitor ${monitor}`),
      ),
      ...links.flatMap(([kind, n, what]) =>
        n === 0 ? [] : describe(kind, group, `${count(n, 'shared link')} to ${what}`),
      ),
      ...(deleteMonitors ? monitors : []),
    ],
    kept: [
      ...(deleteMonitors ? [] : monitors),
      ...client.shared.map((one) =>
        describe(one.resource.kind.name, one.id, `${name(one)}, which is not this client's alone`),
      ),
      ...client.leftWindows.map((id) =>
        describe(
          MAINTENANCE_KIND.name,
          id,
          `The maintenance window ${id}, which names a monitor that has left this client`,
        ),
      ),
      describe(
        'history',
        group,
        'Its incidents, signed reports and evidence, which no later client gets',
      ),
    ],
  };
}

/** Where the monthly reports of the client stand. Read it before its SLAs are deleted. */
export async function readReporting(db: Queryable, client: FoundClient, nowMs: number) {
  const ids = client.own.flatMap(({ resource, id }) =>
    resource.kind === NAMED_SLA_KIND ? id : [],
  );
  const named = (await selectNamedSlas(db)).filter(({ definition }) => ids.includes(definition.id));
  const all = [...named, ...client.monitorSlas];
  const sla = all.find(({ definition }) => definition.email !== undefined) ?? all[0];
  const unsentMs = sla === undefined ? null : await selectFirstUnsentMs(db, sla.key);
  const timezone = sla?.definition.timezone ?? 'UTC';
  const firstMs = startOfMonthIn(unsentMs ?? sla?.next.fromMs ?? nowMs, timezone);
  return {
    email: sla?.definition.email ?? null,
    listLastReports: (endMs: number): ClientRemoval['lastReports'] => {
      const reports: ClientRemoval['lastReports'] = [];
      for (let wallMs = firstMs; ; wallMs = startOfMonth(wallMs, 1)) {
        const { fromMs, toMs } = restOfMonth(wallMs, timezone);
        if (fromMs >= endMs) return reports;
        const [from, to] = [formatTimestamp(fromMs), formatTimestamp(Math.min(toMs, endMs))];
        reports.push({ month: formatTimestamp(wallMs).slice(0, 7), from, to, timezone });
      }
    },
  };
}
