/** What monitors files hold of on-call: rotations, and the personal channels that they give out. */
import {
  Rotation,
  RotationConversion,
  Slug,
  Strict,
  covers,
  PERSONAL_CHANNEL_KIND,
  ROTATION_KIND,
} from '@trustmonitor/protocol';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { etagOfState } from '../../http/preconditions.ts';
import { notFound } from '../../../platform/runtime/input-errors.ts';
import type { StoredToken } from '../../../platform/accounts/tokens-table.ts';
import { readCalendar } from '../../../recipients/on-call/calendar-reader.ts';
import { planConversion } from '../../../recipients/on-call/conversion.ts';
import { loadPeople } from '../../../recipients/on-call/people.ts';
import {
  selectRotations,
  type StoredRotation,
} from '../../../recipients/on-call/rotations-table.ts';
import { HIDDEN_PATH, requireRotation } from '../../../recipients/on-call/rotations.ts';
import {
  selectFiled,
  PERSONAL_CHANNELS,
  type Filed,
} from '../../../recipients/on-call/filed-channels.ts';
import { amongAll, ResourceRoutes } from '../../http/resources/routes.ts';
import { ROTATIONS } from '../../../recipients/on-call/resource.ts';
import { afterCommit } from '../../../platform/store/held-commit.ts';

const Path = Strict({ id: Slug });

export function rotationRoutes(app: Router, context: ApiContext): void {
  const { database } = context;
  const api = endpoints(app, 'on-call');

  new ResourceRoutes(api, context, {
    kind: ROTATION_KIND,
    storage: ROTATIONS,
    show: ({ definition }, { token }) => shown(definition, token),
    answer: Rotation,
    reviewDeletion: () => ['Its shifts and overrides are deleted too.'],
    notes: {
      write: 'Its calendar is read at once.',
      delete: 'Nothing may name it as a recipient.',
    },
    missing: (id) => notFound(`rotation ${id}`, '`trustmonitor on-call` lists existing ones.'),
    onChanged: (_id, stored) =>
      stored === null ? undefined : afterCommit(() => readCalendar(context, stored)),
  })
    .addList<StoredRotation>({
      select: amongAll(() => selectRotations(database)),
      show: ({ definition, owner }, { token }) => ({ ...shown(definition, token), owner }),
    })
    .addGet()
    .addWrites();

  api.get('/v1/rotations/:id/conversion', {
    scope: 'channels:read',
    summary: 'Show a rotation with the turns that its calendar follows, in place of that calendar',
    params: Path,
    response: { 200: RotationConversion },
    handler: async ({ params: { id } }) =>
      planConversion(
        await requireRotation(database, id),
        await loadPeople(database),
        context.clock(),
      ),
  });
}

export function filedChannelRoutes(app: Router, context: ApiContext): void {
  new ResourceRoutes(endpoints(app, 'on-call'), context, {
    kind: PERSONAL_CHANNEL_KIND,
    storage: PERSONAL_CHANNELS,
    show: showFiled,
    reviewDeletion: () => ['Its owner is not notified there any more.'],
    etagOf: ({ definition, hidden = {} }) => etagOfState([definition, hidden]),
  })
    .addList({ select: amongAll(() => selectFiled(context.database)), show: showFiled })
    .addGet()
    .addWrites();
}

const showFiled = ({ definition, owner }: Filed): object => ({ ...definition, owner });

function shown(rotation: Rotation, token: StoredToken | null): Rotation {
  if (rotation.ical === undefined || covers(token?.scopes ?? [], 'channels:write')) return rotation;
  const { protocol, host } = new URL(rotation.ical);
  return { ...rotation, ical: `${protocol}//${host}${HIDDEN_PATH}` };
}
