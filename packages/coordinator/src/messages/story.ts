/** The kinds of message, and the one shape in which channels get them. To add a kind, see `kind.ts`. */
import { cut, type Story } from '@trustmonitor/channels';
import type { Timestamp, WebhookMessage } from '@trustmonitor/protocol';
import { describeGroup, type Told } from './group-story.ts';
import { MAX_TITLE, splitTitle } from './headline.ts';
import type { Acknowledgement, MessageKind } from './kind.ts';
import { AGENT_FLAGS } from './kinds/agent-flags.ts';
import { ANOMALY } from './kinds/anomaly.ts';
import { CHANNEL_TEST } from './kinds/channel-test.ts';
import { FLAPPING } from './kinds/flapping.ts';
import { MONITORING_GAP } from './kinds/gap.ts';
import { INBOUND, isInbound } from './kinds/inbound.ts';
import { INCIDENT } from './kinds/incident.ts';
import { NOTICE, splitBySubject, type AnyNotice } from './kinds/notice.ts';
import { SHIFT } from './kinds/shift.ts';
import { SLO } from './kinds/slo.ts';
import { UNKNOWN } from './kinds/unknown.ts';
import { WARNING } from './kinds/warning.ts';
import { WITHHELD, type WithheldMessage } from './kinds/withheld.ts';
import { LocalTime } from './local-time.ts';
import { placeFacts, qualifyName } from './kinds/which-monitor.ts';
import { describeAck } from './story-facts.ts';
import { listToolLinks } from './tool-links.ts';

/** Those that can stay open. */
export const ALERT_KINDS = [INCIDENT, FLAPPING, WARNING, ANOMALY, SLO, NOTICE, UNKNOWN] as const;
export const KINDS = [
  ...ALERT_KINDS,
  MONITORING_GAP,
  AGENT_FLAGS,
  WITHHELD,
  SHIFT,
  CHANNEL_TEST,
] as const;

export type AlertMessage = Parameters<(typeof ALERT_KINDS)[number]['describe']>[0] | AnyNotice;
export type SingleMessage = Parameters<(typeof KINDS)[number]['describe']>[0];

/** Several alerts, in the order in which they happened. */
export interface GroupMessage {
  readonly type: 'alerts.grouped';
  readonly at: Timestamp;
  /** The number of alerts of each type. */
  readonly summary: string;
  readonly alerts: readonly (AlertMessage | WithheldMessage)[];
}

/** JSON as a program holds it: read-only, and with undefined for a field that is not sent. */
type Frozen<T> = T extends object
  ? { readonly [Key in keyof T]: Frozen<T[Key]> | (undefined extends T[Key] ? undefined : never) }
  : T;

/** Webhooks get a payload as it is, so one that differs from the API's document must not compile. */
type Documented<Payload extends Frozen<WebhookMessage>> = Payload;

/** The payload of a notification. */
export type Message = Documented<SingleMessage | GroupMessage>;

/** A type of a newer coordinator has at least the fields of a test. */
export function findKind(message: SingleMessage): MessageKind<SingleMessage> {
  const kind = isInbound(message) ? INBOUND : KINDS.find(({ types }) => message.type in types);
  return (kind ?? CHANNEL_TEST) as MessageKind<SingleMessage>;
}

/** Changes the words of one alert's story: see `wording/reword.ts`. */
export type Reword = (story: Story, message: SingleMessage) => Story;

/** Plain text with untrusted parts, which each format must escape. */
export function buildStory(
  payload: Message,
  time = new LocalTime(Date.parse(payload.at)),
  reword?: Reword,
): Story {
  const message = qualifyName(payload);
  const draft =
    message.type === 'alerts.grouped'
      ? describeGroup(tellEach(message, time, reword), message.summary)
      : findKind(message).describe(message, time);
  const { title, rest } = splitTitle(draft.title ?? time.convert(message.summary));
  const story: Story = {
    unnamed: 0,
    subject: 'monitoring',
    at: message.at,
    since: 'since' in message ? message.since : message.at,
    ...draft,
    title,
    ...(draft.alert === 'open' && describeAnswer(message, title)),
    links: [...(draft.links ?? []), ...listToolLinks(message)],
    facts: [...(draft.facts ?? []), ...placeFacts(message)],
    lead: [rest, draft.lead ?? ''].filter((part) => part !== '').join('. '),
  };
  return reword === undefined || message.type === 'alerts.grouped' ? story : reword(story, message);
}

/** News of an acknowledged alert says who has it, and makes no sound. */
function describeAnswer(message: Message, title: string): Partial<Story> {
  const { acknowledged, reopens } = message as { acknowledged?: Acknowledgement; reopens?: true };
  if (acknowledged === undefined) return reopens ? { reopens } : {};
  const by = `, ${describeAck(acknowledged)}`;
  return {
    isQuiet: true,
    title: title.includes(by) ? title : cut(title, MAX_TITLE - by.length) + by,
  };
}

/** One story per alert, for receivers that track alerts individually. */
export function buildStories(message: Message, time?: LocalTime, reword?: Reword): Story[] {
  if (message.type === 'monitoring.failing' && 'summaries' in message)
    return splitBySubject(message).map((one) => buildStory(one, time, reword));
  return tellEach(message, time, reword).map(({ story }) => story);
}

export function tellEach(message: Message, time?: LocalTime, reword?: Reword): Told[] {
  const all = message.type === 'alerts.grouped' ? message.alerts : [message];
  return all.map((one) => ({ message: one, story: buildStory(one, time, reword) }));
}
