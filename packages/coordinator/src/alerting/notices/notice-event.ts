/** Makes the message of a notice an event of the router. */
import type { AlertFacts } from '@trustmonitor/alerting';
import { channelIdOf } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { GAP } from '../../messages/kinds/gap.ts';
import type { AnyNotice } from '../../messages/kinds/notice.ts';
import { buildStory } from '../../messages/story.ts';
import {
  readFirstStep,
  readNoticeChannels,
  readTeamChannels,
} from '../../recipients/on-call/notice-channels.ts';
import { newRoundId } from '../../core/rounds/round-id.ts';
import { insertAlertEvents } from '../../messages/alerts-table.ts';

interface Opening {
  readonly step: 'opened';
  readonly facts: AlertFacts & Required<Pick<AlertFacts, 'notice'>>;
  readonly message: AnyNotice;
}

/** `team`: the owner of the private region that it is about. */
export async function writeOpening(db: Queryable, message: AnyNotice, team = ''): Promise<Opening> {
  const { keys, severity, alert } = buildStory(message);
  const key = keys[0] ?? message.type;
  const id = `notice:${'topic' in message ? message.topic : message.type}`;
  const channels = team ? await readTeamChannels(db, team) : await chooseRecipients(db, message);
  const facts = {
    key,
    kind: 'notice' as const,
    subject: `notice/${key}`,
    monitor: { id, group: null, labels: {}, teams: team ? [team] : [] },
    severity,
    verdict: null,
    regionsDown: [],
    dependsOn: [],
    settleMs: 0,
    // After a rollback, the router of 0.8.0 would otherwise page the tree's root for it.
    alerts: [],
    notice: { channels },
    ...(alert === 'pulse' && { isOneOff: true as const }),
  };
  const named = alert === 'open' && { notice: newRoundId(Date.parse(message.at)) };
  return { step: 'opened', facts, message: { ...message, ...named } };
}

async function chooseRecipients(db: Queryable, message: AnyNotice): Promise<string[]> {
  const atMs = Date.parse(message.at);
  const channels = await readNoticeChannels(db, atMs, buildStory(message).isQuiet);
  const isUntoldGap = message.type === GAP && message.wasAnnounced !== true;
  return channels.length === 0 && isUntoldGap ? readFirstStep(db, atMs) : channels.map(channelIdOf);
}

/** For a notice without a recovery. */
export async function raiseOneOff(tx: Queryable, message: AnyNotice, team = ''): Promise<void> {
  await insertAlertEvents(tx, [await writeOpening(tx, message, team)]);
}
