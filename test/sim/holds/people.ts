/** Who can be notified in a night, and what their inboxes make of the router's output. */
import type { Callee, ChannelFacts, Item, Send } from '@trustmonitor/alerting';
import type { Message } from './night.ts';

export const MINUTE = 60_000;
export const STEP_MS = 3 * MINUTE;
export const CALL_MS = MINUTE;
export const REMIND_EVERY_MS = 8 * MINUTE;
const PEOPLE = ['ada', 'ben', 'cy'] as const;

const PHONE = { maxItems: 100, isPaging: true, isPhone: true, isPersonal: true } as const;

export const CHANNELS = new Map<string, ChannelFacts>([
  ...PEOPLE.flatMap((owner) =>
    ['text', 'call'].map((by): [string, ChannelFacts] => [
      `${owner}-${by}`,
      { ...PHONE, perGroup: 'page', owner, ...(by === 'call' && { isCall: true }) },
    ]),
  ),
  ['pager', { maxItems: 100, isPaging: true }],
  ['chat', { maxItems: 100, perGroup: 'summary' }],
]);

export const WEBHOOK = ['webhook', { maxItems: 100, isProgram: true }] as const;

export const RULES = {
  wakes: {
    notify: ['rotation:primary', 'pager', 'chat', 'webhook'],
    escalate: [{ afterMs: STEP_MS, notify: ['rotation:primary/next'] }],
    remindEveryMs: REMIND_EVERY_MS,
  },
  // Without other channels and reminders, which would hide a page that is lost.
  rings: { notify: ['rotation:primary'] },
  chats: { notify: ['chat'] },
  missing: { notify: [] },
  pages: { notify: ['pager'] },
};

/** What the manual says of these rules: the inboxes of each, and when they are due. */
export function listInboxes(route: keyof typeof RULES, shift: number): Map<string, number> {
  const ofPerson = (who: string, ms: number): [string, number][] => [
    [`${who}-text`, ms],
    [`${who}-call`, ms + CALL_MS],
  ];
  const [first, second] = [
    ofPerson(findOnCall(shift), 0),
    ofPerson(findOnCall(shift + 1), STEP_MS),
  ];
  const [pager, chat] = [['pager', 0] as const, ['chat', 0] as const];
  const all = {
    wakes: [...first, ...second, pager, chat, ['webhook', 0] as const],
    rings: first,
    chats: [chat],
    missing: [],
    pages: [pager],
  };
  return new Map<string, number>(all[route]);
}

export const findOnCall = (shift: number): string => PEOPLE[shift % PEOPLE.length]!;

/** Everybody gets a text at once, and a call a minute later. */
export function listCallees(shift: number): Map<string, Callee> {
  const call = (who: string): Callee => {
    const channels = [
      { channel: `${who}-text`, afterMs: 0 },
      { channel: `${who}-call`, afterMs: CALL_MS },
    ];
    return { onCall: [{ channels, sees: null }], fallback: [], members: [] };
  };
  return new Map([
    ['rotation:primary', call(findOnCall(shift))],
    ['rotation:primary/next', call(findOnCall(shift + 1))],
  ]);
}

export function readInbox({ channel: inbox, items }: Send, channels = CHANNELS): Message[] {
  const { owner: person, isPaging, perGroup } = channels.get(inbox) ?? {};
  return items.map((item, i) => ({
    inbox,
    by: isPaging && !perGroup ? 'pager' : (inbox.split('-').at(-1) as Message['by']),
    person,
    says: readNews(item),
    step: item.step,
    key: item.alert,
    pagerKey: item.knownAs ?? item.alert,
    names: [/^(?:flapping\/)?([^#]*)/.exec(item.alert)![1]!].concat(
      item.others?.monitors.map(({ id }) => id) ?? [],
    ),
    size: 1 + (item.others?.down ?? 0),
    isOfSeveral: item.others !== undefined,
    isRepeated: items
      .slice(0, i)
      .some((one) => one.alert === item.alert && readNews(one) === 'down'),
    isSummary: item.isSummary === true,
    saysWhoHasIt: item.ack !== undefined,
    reopens: item.reopens === true,
  }));
}

function readNews({ step, verdict, ack }: Item): Message['says'] {
  if (step === 'resolved') return 'up';
  if (verdict === 'up') return 'other';
  // A message about flapping has no step of its own for an acknowledgement.
  return step === 'acknowledged' || (verdict !== undefined && ack !== undefined) ? 'taken' : 'down';
}
