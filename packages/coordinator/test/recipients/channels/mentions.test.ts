/** A chat channel mentions whom it names for an outage, and nobody otherwise. */
import { channelParser, type OpenedChannel } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import type { Message } from '../../../src/messages/story.ts';
import { deliver } from '../../support/deliver.ts';
import { GROUP, HOSTILE, incidentMessage, messageOf, TEST } from '../../support/messages.ts';
import { startService } from '../../support/services/service.ts';
import { startTeamChat } from '../../support/services/team-chat.ts';

const monitor = { id: 'checkout', name: HOSTILE, target: 'https://shop.example/' };
const OUTAGE = incidentMessage({ monitor, serverSays: '@room <!here> <@&1> <at>tag</at>' });
const RECOVERY = incidentMessage({ monitor, type: 'incident.resolved', verdict: 'up' });
const ACKNOWLEDGED = incidentMessage({ type: 'incident.acknowledged' });
const SLOW = incidentMessage({ monitor, verdict: 'degraded', incident: 'slow' });
const SLOW_ELSEWHERE = { ...SLOW, monitor: { ...monitor, id: 'search' } };

async function send(channel: object, payload: Message): Promise<void> {
  const opened = channelParser.parse({ id: 'chat', ...channel }) as OpenedChannel;
  expect(await deliver(opened, messageOf(payload), AbortSignal.timeout(30_000))).toEqual({
    ok: true,
  });
}

async function readBody(channel: object, payload: Message): Promise<unknown> {
  const bodies: unknown[] = [];
  const url = await startService(({ json }) => {
    bodies.push(json);
    return { status: 200, body: {} };
  });
  await send({ ...channel, url }, payload);
  return bodies[0];
}

const SLACK = { type: 'slack', mention: ['@here', 'S0123ABCD', 'U0123ABCD'] };
const DISCORD = { type: 'discord', mention: ['role:7', 'user:8'] };
const TEAMS = {
  type: 'teams',
  mention: ['ada@example.com', 'tag:MjQz==', 'channel:19:a@thread.tacv2'],
};
const MATRIX = {
  type: 'matrix',
  roomId: '!r:example.com',
  accessToken: 'token',
  mention: ['room', '@ada:example.com'],
};

describe('an outage mentions them, and nobody whom its text names', () => {
  test('in Slack', async () => {
    const { text, blocks } = (await readBody(SLACK, OUTAGE)) as {
      text: string;
      blocks: { text?: { type: string; text: string } }[];
    };
    const mentions = ['<!here>', '<!subteam^S0123ABCD>', '<@U0123ABCD>'];
    const markup = blocks.map((one) => (one.text?.type === 'mrkdwn' ? one.text.text : '')).join();
    for (const one of [text, markup]) expect(one.match(/<[!@][^>]*>/g)).toEqual(mentions);
  });

  test('in Mattermost', async () => {
    const { url, posts } = await startTeamChat();
    const channel = { type: 'slack', url: `${url}/hooks/a`, mention: ['channel', 'on_call'] };
    await send(channel, OUTAGE);
    await send(channel, RECOVERY);
    expect(posts.map(({ mentions }) => mentions)).toEqual([['@all', '@on_call'], []]);
  });

  test('in Discord', async () => {
    expect(await readBody(DISCORD, OUTAGE)).toMatchObject({
      content: '<@&7> <@8>',
      allowed_mentions: { parse: [], roles: ['7'], users: ['8'] },
    });
    expect(await readBody({ ...DISCORD, mention: ['everyone'] }, OUTAGE)).toMatchObject({
      content: '@everyone',
      allowed_mentions: { parse: ['everyone'], roles: [], users: [] },
    });
  });

  test('in Teams', async () => {
    const { attachments } = (await readBody(TEAMS, OUTAGE)) as {
      attachments: [{ content: { body: { type: string }[]; msteams: object } }];
    };
    const { body, msteams } = attachments[0].content;
    expect(body.filter(({ type }) => type === 'TextBlock')).toMatchObject([
      { text: '<at>ada@example.com</at> <at>tag 2</at> <at>channel 3</at>' },
    ]);
    expect(msteams).toMatchObject({
      entities: [
        { type: 'mention', text: '<at>ada@example.com</at>', mentioned: { id: 'ada@example.com' } },
        { text: '<at>tag 2</at>', mentioned: { id: 'MjQz==', type: 'tag' } },
        { mentioned: { id: '19:a@thread.tacv2', conversationIdentityType: 'channel' } },
      ],
    });
  });

  test('in Matrix', async () => {
    expect(await readBody(MATRIX, OUTAGE)).toHaveProperty(['m.mentions'], {
      room: true,
      user_ids: ['@ada:example.com'],
    });
  });
});

test.each([SLACK, DISCORD, TEAMS, MATRIX])('$type mentions nobody otherwise', async (channel) => {
  const { mention: _mention, ...plain } = channel;
  const isMentioning = async (payload: Message) =>
    JSON.stringify(await readBody(channel, payload)) !==
    JSON.stringify(await readBody(plain, payload));
  const groupOf = (...alerts: (typeof OUTAGE)[]) => ({ ...GROUP, alerts });
  const quiet = [RECOVERY, ACKNOWLEDGED, SLOW, TEST];
  const quietGroups = [groupOf(OUTAGE, RECOVERY), groupOf(ACKNOWLEDGED, SLOW_ELSEWHERE)];
  for (const one of [...quiet, ...quietGroups]) expect(await isMentioning(one)).toBe(false);
  expect(await isMentioning(groupOf(SLOW_ELSEWHERE, OUTAGE))).toBe(true);
});

test.each([
  ['slack', 'on-call', /Slack needs the ID/],
  ['slack', '<!channel>', /must be channel, here/],
  ['discord', 'on-call', /must be everyone, here, role:ID/],
  ['teams', 'channel', /must be a sign-in name/],
])('%s refuses the mention %s, which would notify nobody', (type, mention, words) => {
  const channel = { id: 'chat', type, url: 'https://chat.example/services/a', mention: [mention] };
  expect(() => channelParser.parse(channel)).toThrow(words);
});
