/** Finds the problems of the monitoring itself that take minutes or days to arise. None of them stops verdicts. */
import { listSome } from '../../../platform/runtime/text.ts';
import { selectFailingAuthorities } from '../../../history/evidence/timestamps/timestamps-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import {
  describeChannel,
  isPersonalChannel,
  withChannelNames,
  type NamedChannel,
} from '../../../recipients/on-call/people.ts';
import { findBackupNotices } from './backup-notices.ts';
import { findDiscardNotices } from './discard-notices.ts';
import { findLimitNotices } from './limit-notices.ts';
import {
  selectGivenUp,
  selectStuckChannels,
  type GivenUp,
  selectFailingSlas,
} from './notices-table.ts';
import type { FiringNotice, Notice } from './notices.ts';
import { findBacklogs, findFailingPages } from './subscribers-table.ts';
import { together } from '../../../platform/store/ask-together.ts';
import { polled } from '../../../platform/store/has-rows.ts';
import { selectEvidenceCheck } from '../../../history/evidence/check-table.ts';

/** A message that waits this long was tried several times. */
const STUCK_AFTER_MS = 300_000;
/** How long the notice stays open after the last message was given up. */
const GIVEN_UP_FOR_MS = 86_400_000;

export interface SlowNoticeDeps {
  readonly database: Queryable;
  readonly timestampUrls?: readonly string[];
}

/** `known`: the open notices. */
export async function findSlowNotices(
  { database, timestampUrls }: SlowNoticeDeps,
  known: readonly FiringNotice[],
  nowMs: number,
): Promise<Notice[]> {
  const poll = polled(database);
  const [lost, stuck, ...others] = await Promise.all([
    selectGivenUp(poll, new Date(nowMs - GIVEN_UP_FOR_MS)),
    selectStuckChannels(poll, new Date(nowMs - STUCK_AFTER_MS)),
    findEvidenceNotices(poll, timestampUrls),
    findFailingPages(poll),
    findLimitNotices(poll, known),
    findBacklogs(poll, known),
    findDiscardNotices(poll, known, nowMs),
    findBackupNotices(together(database), nowMs),
    findCheckNotices(together(database)),
  ]);
  return [
    ...others.flat(),
    ...(await withChannelNames(database, lost)).map(lostMessages),
    ...(await withChannelNames(database, stuck)).map(stuckChannel),
  ];
}

function stuckChannel({ waiting, ...named }: NamedChannel & { waiting: number }): Notice {
  const what = waiting === 1 ? '1 message waits' : `${waiting} messages wait`;
  const detail = `${what} for more than 5 minutes for ${describeChannel(named)}`;
  return { topic: 'outbox.growing', subject: named.channel, detail, blinds: false };
}

function lostMessages({ messages, error, isUnanswered, ...named }: NamedChannel & GivenUp): Notice {
  const what = messages === 1 ? '1 message' : `${messages} messages`;
  const person = isPersonalChannel(named.channel) ? named.channelName : undefined;
  const who = person?.replace(/ \(call\)$/, '') ?? `A number of ${describeChannel(named)}`;
  const detail = isUnanswered
    ? `${who} did not answer three calls${messages === 1 ? '' : `, ${messages} times within a day`}`
    : `${what} to ${describeChannel(named)} given up within a day, the last as ${error}`;
  return { topic: 'outbox.given_up', subject: named.channel, detail, blinds: false };
}

async function findCheckNotices(database: Queryable): Promise<Notice[]> {
  const { failure = null, limits = [] } = (await selectEvidenceCheck(database)) ?? {};
  const common = { subject: '', blinds: false };
  const notices: Notice[] = [];
  if (failure !== null) notices.push({ ...common, topic: 'evidence.failing', detail: failure });
  if (limits.length > 0)
    notices.push({ ...common, topic: 'evidence.limit', detail: limits.join('. ') });
  return notices;
}

/** Both are about 15 minutes of retries. */
const TIMESTAMP_ATTEMPTS = 15;
const EMAIL_ATTEMPTS = 5;

/** Failing time-stamps and monthly reports, which would otherwise go unnoticed until a dispute. */
export async function findEvidenceNotices(
  database: Queryable,
  timestampUrls: readonly string[] = [],
): Promise<Notice[]> {
  const failing = await selectFailingAuthorities(database, timestampUrls, TIMESTAMP_ATTEMPTS);
  // By host: the rest of a URL may hold an access key.
  const errors = new Map(failing.map(({ authority, error }) => [new URL(authority).host, error]));
  return [
    ...[...errors].map(([subject, error]): Notice => {
      const detail = `The time-stamping authority ${subject} keeps failing: ${error}`;
      return { topic: 'timestamp.failing', subject, detail, blinds: false };
    }),
    ...failingReports(await selectFailingSlas(database, EMAIL_ATTEMPTS)),
  ];
}

/** One notice for all: a mail server fails for every monitor at once. */
function failingReports(keys: readonly string[]): Notice[] {
  const [first] = keys;
  if (first === undefined) return [];
  const detail =
    `The monthly report of ${listSome(keys.map((key) => key.replace('slas/', 'the SLA ')))} cannot be signed or emailed. ` +
    `For the reason, run: trustmonitor ${first.includes('/') ? first.replace('/', ' show ') : `sla show ${first}`}`;
  return [{ topic: 'report.failing', subject: '', detail, blinds: false }];
}
