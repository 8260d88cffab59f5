/** Turns the values of a client's set-up into one plan, which the server applies whole or not at all. */
import {
  needsDigest,
  IMPORT_OWNER,
  makeClientPage,
  type ChannelType,
  type ClientResource,
} from '@trustmonitor/protocol';
import { channelOf, type ChannelText } from '../channels/channels.ts';
import { freeIdOf } from '../model/new-id.ts';
import { chooseId } from '../status-pages/page-draft.ts';

export type Part = 'channel' | 'page' | 'report';

/** A client, or the group that becomes one. */
export type Target = { readonly client: ClientResource } | { readonly group: string };

export const nameOf = (target: Target): string =>
  'group' in target ? target.group : target.client.name;

export interface SetUp {
  readonly chosen: readonly Part[];
  readonly type: ChannelType;
  /** By type: one type's secret must not turn up in another's plain field. */
  readonly texts: Readonly<Record<string, ChannelText>>;
  readonly title: string;
  /** The email channel whose server sends the report. */
  readonly mailer: string;
  readonly recipients: readonly string[];
}

/** What exists already, and must not be replaced. */
export type Existing = Readonly<Record<Part | 'client', readonly { readonly id: string }[]>>;

export function planSetUp(target: Target, values: SetUp, existing: Existing) {
  const { chosen, type, texts, title, mailer, recipients } = values;
  const freeId = (part: keyof Existing, name: string): string =>
    freeIdOf(
      name,
      existing[part].map(({ id }) => id),
    );
  const name = nameOf(target);
  const owner =
    'client' in target
      ? target.client
      : { id: freeId('client', name), name, selector: { groups: [name] } };
  const { id: client, selector = {} } = owner;
  const channel = channelOf(type, freeId('channel', `${name} ${type}`), texts[type] ?? {});
  const page = makeClientPage(owner, chooseId({ id: '', title }, existing.page), title);
  const email = { channel: mailer, to: [...recipients] };
  const sla = { id: freeId('report', name), name, client, selector, email };
  return {
    // No file stands behind it, so no file may prune it.
    owner: IMPORT_OWNER,
    monitors: [],
    ...('group' in target && { clients: [owner] }),
    ...(chosen.includes('channel') && {
      channels: [
        {
          ...channel,
          ...(needsDigest(name) && { name: name.slice(0, 100) }),
          client,
          only: selector,
        },
      ],
    }),
    ...(chosen.includes('page') && { statusPages: [page] }),
    ...(chosen.includes('report') && { slas: [sla] }),
  };
}
