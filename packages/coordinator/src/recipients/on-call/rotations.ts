/** Validates, writes and deletes rotations and their overrides. */
import { isIP } from 'node:net';
import { isOffHours, readOverride, readRota, type Span } from '@trustmonitor/alerting';
import { endpoint } from '@trustmonitor/outbound';
import {
  ROTATION_KIND,
  ROUTING_KIND,
  TrustMonitorError,
  badField,
  type FieldError,
  type OverrideRequest,
  type OwnerName,
  type Rotation,
  type Uuid7,
} from '@trustmonitor/protocol';
import { whyNotRoutable } from '../../platform/store/channels.ts';
import { listUsers } from '../channels/recipient-users.ts';
import { publicOnly } from '../../platform/runtime/outside.ts';
import { listSome } from '../../platform/runtime/text.ts';
import { selectAccounts } from '../../platform/accounts/index.ts';
import { isByAdmin } from '../../platform/accounts/tokens-table.ts';
import { auditedFields, requireNoFaults, type View } from '../../platform/resources/index.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import type { NamedCallee } from './callees.ts';
import {
  deleteOverride,
  deleteRotation,
  insertOverride,
  selectRotations,
  upsertRotation,
  type StoredRotation,
} from './rotations-table.ts';
import { findTurnOffset } from './schedule.ts';

const MAX_OVERRIDES = 200;
/** Stands for the path of a calendar's address, which is its credential. */
export const HIDDEN_PATH = '/...';

export const noAccount = (email: string): string =>
  `nobody has the address ${email}: invite them first, with \`trustmonitor users add\``;

/** Throws `input.invalid` for what is wrong with it by itself. */
export function checkRotation(rotation: Rotation): Rotation {
  readRota(rotation);
  const { ical } = rotation;
  if (ical !== undefined && (!URL.canParse(ical) || ical.endsWith(HIDDEN_PATH))) {
    throw badField('/ical', 'must be the whole address of the calendar');
  }
  return rotation;
}

/** The people and channels that it names and that do not exist. Past overrides may name anybody. */
export async function unknownIn(
  db: Queryable,
  rotation: Rotation,
  {
    channels,
    nowMs,
  }: { readonly channels: Parameters<typeof whyNotRoutable>[1]; readonly nowMs: number },
): Promise<FieldError[]> {
  const known = new Set((await selectAccounts(db)).map(({ email }) => email));
  const { turns, overrides } = readRota(rotation);
  const unknown = (email: string, pointer: string): FieldError[] =>
    known.has(email) ? [] : [{ pointer, detail: noAccount(email) }];
  return [
    ...(turns?.people ?? []).flatMap((email, i) => unknown(email, `/people/${i}`)),
    ...overrides.flatMap(({ person, untilMs }, i) =>
      untilMs > nowMs ? unknown(person, `/overrides/${i}/person`) : [],
    ),
    ...(rotation.fallback ?? []).flatMap((id, i) => {
      const detail = whyNotRoutable(id, channels);
      return detail === null ? [] : { pointer: `/fallback/${i}`, detail };
    }),
  ];
}

export const viewOf = (definition: Rotation): View<Rotation> => ({
  definition,
  hidden: definition.ical === undefined ? {} : { ical: definition.ical },
});

export async function requireRotation(db: Queryable, id: string): Promise<StoredRotation> {
  const hint = '`trustmonitor on-call` lists existing ones.';
  return found((await selectRotations(db, [id]))[0], `rotation ${id}`, hint);
}

/** Under the lock on routing. */
export async function writeRotation(
  tx: Queryable,
  rotation: Rotation,
  stored: StoredRotation | null,
  { owner, nowMs }: { readonly owner: OwnerName | null; readonly nowMs: number },
  actor: Actor,
): Promise<void> {
  const [before, after] = [stored && digestOfState(stored.definition), digestOfState(rotation)];
  const keepsReach = stored?.isPublicOnly === false && stored.definition.ical === rotation.ical;
  const isPublicOnly = rotation.ical !== undefined && !keepsReach && !(await isByAdmin(tx, actor));
  if (before === after && isPublicOnly === stored?.isPublicOnly) return;
  if (isPublicOnly) await requirePublic(rotation);
  const turnOffset = stored === null ? 0 : findTurnOffset(stored, rotation, nowMs);
  await upsertRotation(tx, { definition: rotation, owner, isPublicOnly, turnOffset });
  const detail = auditedFields(
    ROTATION_KIND,
    stored && viewOf(stored.definition),
    viewOf(rotation),
  );
  const entry = { actor, action: 'rotation.written', subject: rotation.id };
  await insertAudit(tx, { ...entry, detail, before, after });
}

/** Refuses what is plainly private, before it replaces a calendar that works. A name is judged when it is read. */
async function requirePublic({ id, ical = '' }: Rotation): Promise<void> {
  const { host } = endpoint(new URL(ical.replace(/^webcal:/, 'https:')));
  const isPrivate =
    isIP(host) === 0 ? host === 'localhost' : (await publicOnly().refusal(host, host)) !== null;
  if (!isPrivate) return;
  throw new TrustMonitorError(
    'auth.forbidden',
    `the calendar of rotation ${id} is on a private address`,
    {
      where: '/ical',
      hint: 'Use a public address, or have an admin save this one.',
    },
  );
}

export async function dropRotation(tx: Queryable, { definition }: StoredRotation, actor: Actor) {
  await deleteRotation(tx, definition.id);
  const detail = auditedFields(ROTATION_KIND, viewOf(definition), null);
  const entry = { actor, action: 'rotation.deleted', subject: definition.id };
  await insertAudit(tx, { ...entry, detail, before: digestOfState(definition) });
}

/** The routing, and the monitors and SLOs, that name the rotation. */
export const usersOfRotation = (db: Queryable, id: string) =>
  listUsers(db, `rotation:${id}`, `rotation:${id}/next`);

/** `settles`: whether the same change writes or deletes that user. */
export async function requireUnrouted(
  db: Queryable,
  ids: readonly string[],
  settles: (kind: string, id: string) => boolean = () => false,
): Promise<void> {
  for (const rotation of ids) {
    const users = (await usersOfRotation(db, rotation))
      .filter(({ kind, id }) => !settles(kind, id))
      .map(({ kind, id }) => (kind === ROUTING_KIND.name ? 'the routing' : `the ${kind} ${id}`));
    if (users.length === 0) continue;
    const message = `rotation:${rotation} is named by ${listSome([...new Set(users)])}`;
    throw new TrustMonitorError('rotation.in_use', message, { hint: 'Remove it there first.' });
  }
}

interface Deps {
  readonly database: Database;
  readonly clock: () => number;
}

export function addOverride(
  { database, clock }: Deps,
  rotation: string,
  input: OverrideRequest,
  actor: Actor,
): Promise<Span & { id: Uuid7 }> {
  return database.transaction(async (tx) => {
    await lock(tx, 'telling');
    const { definition, overrides } = await requireRotation(tx, rotation);
    const span = {
      ...readOverride(input, definition.timezone),
      backup: input.backup?.toLowerCase(),
    };
    if (span.backup === span.person)
      throw badField('/backup', 'must be another person than the one who takes over');
    if (span.untilMs <= clock()) throw badField('/until', 'is in the past');
    if (isOffHours(readRota(definition).hours, span)) {
      throw badField(
        '/from',
        `is outside the hours of ${rotation}: override the rotation that is on call then`,
      );
    }
    if (overrides.filter(({ untilMs }) => untilMs > clock()).length >= MAX_OVERRIDES) {
      throw badField(
        '/from',
        `would be one too many: a rotation has up to ${MAX_OVERRIDES} overrides`,
      );
    }
    const known = new Set((await selectAccounts(tx)).map(({ email }) => email));
    requireNoFaults(
      (['person', 'backup'] as const).flatMap((field) => {
        const email = span[field];
        return email === undefined || known.has(email)
          ? []
          : { pointer: `/${field}`, detail: noAccount(email) };
      }),
    );
    const id = await insertOverride(tx, rotation, span);
    await insertAudit(tx, {
      actor,
      action: 'override.added',
      subject: rotation,
      detail: { id, ...input },
    });
    return { id, ...span };
  });
}

export function removeOverride({ database }: Deps, rotation: string, id: Uuid7, actor: Actor) {
  return database.transaction(async (tx) => {
    const { overrides } = await requireRotation(tx, rotation);
    const detail = {
      ...found(
        overrides.find((one) => one.id === id),
        `override ${id}`,
      ),
    };
    await deleteOverride(tx, id);
    await insertAudit(tx, { actor, action: 'override.removed', subject: rotation, detail });
  });
}

/** The people and rotations among `named` that do not exist. `rotations`: the ids of those that do. */
export async function unknownCallees(
  db: Queryable,
  named: readonly NamedCallee[],
  rotations: readonly string[],
): Promise<FieldError[]> {
  const emails = (await selectAccounts(db)).map(({ email }) => email);
  return named.flatMap(({ kind, id, pointer }) => {
    if (kind === 'everybody') return [];
    if (kind === 'person') return emails.includes(id) ? [] : [{ pointer, detail: noAccount(id) }];
    return rotations.includes(id) ? [] : [{ pointer, detail: `there is no rotation ${id}` }];
  });
}
