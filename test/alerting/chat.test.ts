/** A click in Slack, with the built program and a real browser: its loader must find Slack's library. */
// @module-tag scenario
// @module-tag soak
import type { UserLink } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { findPost, press, readLinkCode } from '../../packages/coordinator/test/support/chats.ts';
import { startSlackApp } from '../../packages/coordinator/test/support/services/slack-app.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startNetwork } from '../support/network.ts';
import { DESKTOP, review } from '../support/review-page.ts';
import { startTarget } from '../support/target.ts';
import { confirmReview } from '../support/review.ts';

const chromium = findChromium();
const { api } = await startNetwork({ members: [{ region: 'eu-west', group: 'one' }] });

test.skipIf(because('it needs chromium', chromium === null))(
  'a person links their Slack user in the console, and acknowledges by its button',
  async () => {
    const [slack, target] = [await startSlackApp(), await startTarget()];
    const browser = await startChromium(chromium!);
    onTestFinished(() => browser.close());
    onTestFinished(() => target.close());
    const context = await browser.newContext({ baseURL: api.url, viewport: DESKTOP });
    const page = await context.newPage();
    const ada = { email: 'ada@example.com', name: 'Ada', roles: [{ role: 'admin' }] };
    const { url } = (await api.call<UserLink>('POST', '/v1/users', ada)).body;
    await page.request.post('/v1/session/join', {
      data: { link: url.split('#join=')[1], password: 'a long enough password', trusted: true },
      headers: { 'x-trustmonitor-console': '1', origin: api.url },
    });

    await api.call('PUT', '/v1/channels/ops', { id: 'ops', ...slack.channel });
    target.fail('all');
    await api.call('POST', '/v1/monitors', { name: 'Shop', url: target.url, interval: '5s' });
    const first = await findPost(slack, 'Shop is down');
    await until('the socket', () => slack.countConnections());

    await page.goto(`/on-call?chat=${readLinkCode(await press(slack, first, 'Acknowledge', '1'))}`);
    await page.getByText('The Slack user user1 will acknowledge').waitFor();
    await review(page, 'chat-link');
    await page.getByRole('button', { name: 'Link account' }).click();
    await page.getByText('user1 in Slack').waitFor();
    await review(page, 'chat-linked');

    expect(await press(slack, first, 'Acknowledge', '1')).toBe('Acknowledged.');
    await until('the edit', () => first.text.includes('acknowledged by Ada'));
    await page.getByRole('button', { name: 'Unlink' }).click();
    await confirmReview(page);
    await page.getByText('Your chat accounts').waitFor({ state: 'detached' });
  },
);
