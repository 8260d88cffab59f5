/** The chat users who answer in the name of an account. `selectPeople` reads them. */
import type { ChatUser } from '@trustmonitor/channels';
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { hasRows } from '../../platform/store/has-rows.ts';

/** Takes the place of a link to an account that has lost its access. */
export async function upsertChatUser(tx: Queryable, account: Uuid7, user: ChatUser): Promise<void> {
  await tx.query(
    `insert into chat_user (account, service, issuer, subject, name) values ($1, $2, $3, $4, $5)
     on conflict (service, issuer, subject) do update set account = excluded.account, name = excluded.name`,
    [account, user.service, user.issuer, user.id, user.name],
  );
}

export async function deleteChatUser(tx: Queryable, link: Uuid7): Promise<void> {
  await tx.query('delete from chat_user where id = $1', [link]);
}

export const hasPersonalButtons = (db: Queryable): Promise<boolean> =>
  hasRows(db, `select from personal_channel where definition @> '{"channel": {"buttons": true}}'`);
