/** Who is on call, and overrides. Somebody limited to a team sees the rotations that they are in. */
import type { Shift, Span } from '@trustmonitor/alerting';
import {
  OnCallResource,
  OverrideRequest,
  OverrideResource,
  PageOf,
  Slug,
  Strict,
  Uuid7,
  formatTimestamp,
  type ShiftResource,
} from '@trustmonitor/protocol';
import { describeRotationGap } from '../../../notifying/coverage/rotation-warning.ts';
import { readKnown, type Known } from '../../../notifying/routing/config.ts';
import { selectSealedChannels } from '../../../platform/store/channels.ts';
import { idIn, outOfReach, reachIn, type TeamGuard } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { usersOfRotation, requireRotation } from '../../../recipients/on-call/rotations.ts';
import { findPerson, loadPeople, whyUnreachable } from '../../../recipients/on-call/people.ts';
import {
  selectRotations,
  type StoredRotation,
} from '../../../recipients/on-call/rotations-table.ts';
import { addOverride, removeOverride } from '../../../recipients/on-call/rotations.ts';
import {
  AHEAD_MS,
  membersOf,
  nameOf,
  nextShiftOf,
  shiftsOf,
} from '../../../recipients/on-call/schedule.ts';
import { CHANGES_SETTINGS } from '../../http/gap-review.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';
import { found } from '../../../platform/runtime/input-errors.ts';

/** They swap only among its members, and learn nothing of who else has an account. */
const ofOwnRotation: TeamGuard = async (request, _reach, db) => {
  const [rotation] = await selectRotations(db, [idIn(request)]);
  const members = rotation === undefined ? [] : membersOf(rotation, await loadPeople(db));
  if (!members.some(({ id }) => id === request.token?.account)) {
    throw outOfReach('rotation', idIn(request));
  }
  const { person, backup } = (request.body ?? {}) as { person?: unknown; backup?: unknown };
  for (const named of [person, backup]) {
    if (typeof named === 'string' && findPerson(members, named) === null)
      throw outOfReach('member', named.slice(0, 254));
  }
};

export function onCallRoutes(app: Router, context: ApiContext): void {
  const { database, clock } = context;
  const api = endpoints(app, 'on-call');

  api.get('/v1/on-call', {
    scope: 'channels:read',
    teams: 'filtered',
    summary: 'Show who is on call in each rotation, now and next',
    response: { 200: PageOf(OnCallResource) },
    handler: async (request) => {
      const { isLimited } = reachIn(request);
      const known = await readKnown(database, await selectSealedChannels(database));
      const { people, rotations } = known;
      const routed: string[] = [];
      for (const {
        definition: { id },
      } of rotations) {
        if ((await usersOfRotation(database, id)).length > 0) routed.push(id);
      }
      const data = rotations
        .filter(
          (one) =>
            !isLimited || membersOf(one, people).some(({ id }) => id === request.token?.account),
        )
        .map((one) => ({
          ...show(one, known, clock()),
          routed: routed.includes(one.definition.id),
        }));
      return { data, nextCursor: null };
    },
  });

  api.post('/v1/rotations/:id/overrides', {
    config: CHANGES_SETTINGS,
    scope: 'incidents:write',
    teams: ofOwnRotation,
    summary: 'Put somebody on call for a time; the newest override wins',
    params: Strict({ id: Slug }),
    body: OverrideRequest,
    response: { 201: OverrideResource },
    handler: async ({ params, body, actor }, reply) =>
      reply.status(201).send(showOverride(await addOverride(context, params.id, body, actor))),
  });

  api.delete('/v1/rotations/:id/overrides/:override', {
    config: CHANGES_SETTINGS,
    scope: 'incidents:write',
    teams: ofOwnRotation,
    summary: 'Remove an override',
    params: Strict({ id: Slug, override: Uuid7 }),
    review: async ({ params }) => {
      const { overrides } = await requireRotation(context.database, params.id);
      const { person } = found(
        overrides.find(({ id }) => id === params.override),
        `override ${params.override}`,
      );
      return describeAct('Remove', 'override', `of ${person}`, [
        'The regular shifts apply again for that time.',
      ]);
    },
    handler: ({ params, actor }) => removeOverride(context, params.id, params.override, actor),
  });
}

const timesOf = ({ fromMs, untilMs }: Omit<Span, 'person'>) => ({
  from: formatTimestamp(fromMs),
  until: formatTimestamp(untilMs),
});

const showOverride = (one: Span & { id: Uuid7 }): OverrideResource => ({
  id: one.id,
  person: one.person,
  ...timesOf(one),
  ...(one.backup !== undefined && { backup: one.backup }),
});

function show(rotation: StoredRotation, known: Known, nowMs: number) {
  const { people, failing } = known;
  const showShift = (shift: Shift): ShiftResource => ({
    ...timesOf(shift),
    override: shift.isOverride,
    ...(shift.isOffHours && { offHours: true }),
    people: shift.people.map((who) => {
      const person = findPerson(people, who);
      return {
        name: person?.name ?? who,
        email: person?.email ?? null,
        problem: whyUnreachable(person, failing),
      };
    }),
  });
  const shifts = shiftsOf(rotation, nowMs, nowMs + AHEAD_MS);
  const next = nextShiftOf(rotation, people, nowMs);
  const now = shifts[0] as Shift;
  // Their own turn may follow their override.
  const relief = shifts.find((shift) => shift.people.join() !== now.people.join());
  return {
    id: rotation.definition.id,
    name: nameOf(rotation),
    timezone: rotation.definition.timezone,
    now: showShift({ ...now, untilMs: relief?.fromMs ?? now.untilMs }),
    next: next && showShift(next),
    shifts: shifts.map(showShift),
    overrides: rotation.overrides.filter(({ untilMs }) => untilMs > nowMs).map(showOverride),
    warning: describeRotationGap(rotation, known, nowMs),
    ...(rotation.definition.ical !== undefined && { calendar: { skipped: [...rotation.skipped] } }),
  };
}
