/** Completes a login's settings with what the database knows: its server's refusals, and whether alerts use it. */
import { ALL_CHANNELS, channelsOf, type Channel } from '@trustmonitor/protocol';
import { selectRouting } from '../../../messages/routing-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectLearnedLimits, selectUnnamedChannels } from './login-table.ts';
import { findLogin, identifyLogin, type EmailDefinition, type Login } from './login.ts';

/** `all`: the channels that may share it. */
export async function readLogin(
  db: Queryable,
  channel: EmailDefinition,
  all: readonly Channel[],
): Promise<Login> {
  const [learned, alertless] = await Promise.all([
    selectLearnedLimits(db, identifyLogin(channel)),
    listAlertless(db),
  ]);
  return findLogin(channel, all, { learned, alertless });
}

/** The email channels that only notices and the last fallback reach. */
async function listAlertless(db: Queryable): Promise<string[]> {
  const tree = (await selectRouting(db)) ?? {};
  const routed = channelsOf(tree).map(({ channel }) => channel);
  if (tree.notify === undefined || routed.includes(ALL_CHANNELS)) return [];
  return (await selectUnnamedChannels(db)).filter((id) => !routed.includes(id));
}
