/** Reads and writes the SLA of a monitor, a group or a client, which the forms treat alike. */
import { route } from '@trustmonitor/client';
import { type NamedSlaResource, type Sla, type SlaResource } from '@trustmonitor/protocol';
import { get, getAll, getOptional, hasStatus, remove, write } from '../api/client.ts';
import { freeIdOf } from '../model/new-id.ts';
import type { Reported } from './requests.ts';

/** `owner` is that of the file that holds it. */
export type ShownSla = SlaResource & { readonly owner?: string | null };

const MAX_SLAS = 5_000;

const ownPath = (id: string) => route('/v1/monitors/{id}/sla', { id });

type Several = Exclude<Reported, { monitor: string }>;

const findSla = (all: readonly NamedSlaResource[], subject: Several) =>
  all.find(({ spec: { client, selector } }) =>
    'client' in subject
      ? client === subject.client
      : JSON.stringify(selector) === JSON.stringify({ groups: [subject.group] }),
  );

function toTerms({
  id: _id,
  name: _name,
  client: _client,
  selector: _selector,
  credits = [],
  ...terms
}: NamedSlaResource['spec']): Sla {
  return { credits, ...terms };
}

export async function readSla(subject: Reported, signal?: AbortSignal): Promise<ShownSla | null> {
  if (!('monitor' in subject)) {
    const found = findSla(await getAll('/v1/slas', MAX_SLAS, signal), subject);
    return found === undefined ? null : { ...found, spec: toTerms(found.spec) };
  }
  try {
    return await getOptional(ownPath(subject.monitor), signal);
  } catch (error) {
    if (hasStatus(error, 404)) return null;
    throw error;
  }
}

type Change = (stored: Sla) => Sla | null;

/** The terms and the monthly email are one resource, so each form changes its part of the newest. Null deletes it. */
export async function changeSla(subject: Reported, change: Change, headers = {}): Promise<void> {
  if (!('monitor' in subject)) return changeNamedSla(subject, change, headers);
  const spec = change((await readSla(subject))?.spec ?? { credits: [] });
  const path = ownPath(subject.monitor);
  await (spec === null ? remove(path, headers) : write('PUT', path, spec));
}

async function changeNamedSla(subject: Several, change: Change, headers = {}): Promise<void> {
  const all = await getAll('/v1/slas', MAX_SLAS);
  const stored = findSla(all, subject);
  const terms = change(stored === undefined ? { credits: [] } : toTerms(stored.spec));
  if (stored !== undefined) {
    const path = route('/v1/slas/{id}', { id: stored.id });
    const { name, selector } = stored.spec;
    await (terms === null
      ? remove(path, headers)
      : write('PUT', path, { ...terms, name, selector }));
  } else if (terms !== null) {
    const covered = await describeCovered(subject);
    const id = freeIdOf(
      covered.name,
      all.map((one) => one.id),
    );
    await write('POST', '/v1/slas', { ...terms, ...covered, id });
  }
}

async function describeCovered(subject: Several) {
  if ('group' in subject) return { name: subject.group, selector: { groups: [subject.group] } };
  const {
    id: client,
    name,
    selector = {},
  } = await get(route('/v1/clients/{id}', { id: subject.client }));
  return { name, client, selector };
}

export const hasTerms = ({ credits, minCoverage, agreedRevisions, keepResults }: Sla): boolean =>
  credits.length > 0 ||
  minCoverage !== undefined ||
  agreedRevisions !== undefined ||
  keepResults === true;
