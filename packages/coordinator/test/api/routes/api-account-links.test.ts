/** Links into an account: who may have them mailed, and when they end. */
import type { CreatedToken, RoleGrant, UserLink } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { type ApiClient } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { Browser, PASSWORD, invite, joined, mailedLink, secretOf } from '../../support/people.ts';
import { startSmtp } from '../../support/smtp.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const smtp = await startSmtp();
afterAll(smtp.close);
beforeEach(() => network.showLogsOnFailure());
const VIEWER = { role: 'viewer' } as const;
const ADMIN = { role: 'admin' } as const;

const opens = async (link: string) =>
  (await new Browser(api).post('/v1/session/link', { link })).status === 200;

async function setRoles(email: string, ...roles: RoleGrant[]): Promise<void> {
  expect((await api.call('PUT', `/v1/users/${email}/roles`, { body: { roles } })).status).toBe(200);
}

describe('sign-in mail', () => {
  const write = async (by: ApiClient, body: unknown) =>
    expect((await by.call('PUT', '/v1/channels/mail', { body })).status).toBe(200);
  beforeAll(async () => {
    expect((await api.call('PUT', '/v1/channels/mail', { body: smtp.channel })).status).toBe(200);
  });
  const approve = async (by: ApiClient) => write(by, await by.get('/v1/channels/mail'));
  const renew = async (email: string) =>
    (await api.call<UserLink>('POST', `/v1/users/${email}/links`)).body;
  const askReset = (email: string) => new Browser(api).post('/v1/session/reset', { email });

  test("is withheld from an editor's settings until an admin approves them", async () => {
    const email = 'root@example.com';
    await joined(api, email, ADMIN);
    await invite(api, 'waiting@example.com', VIEWER);
    const editor = await joined(api, 'editor@example.com', { role: 'editor' });
    const other = await startSmtp();
    onTestFinished(async () => {
      await write(api, smtp.channel);
      await other.close();
    });
    await write(editor, other.channel);
    await approve(editor);
    for (const one of [email, 'waiting@example.com']) {
      const { isMailed, mailError } = await renew(one);
      expect(isMailed).toBe(false);
      expect(mailError).toContain('trustmonitor channels approve mail');
    }
    expect((await askReset(email)).status).toBe(202);
    await until('the audit entry', async () => {
      return (await sql.rows("select 1 from audit where action = 'user.link_withheld'"))[0];
    });
    expect(other.mails).toEqual([]);

    await approve(api);
    await approve(editor);
    expect((await renew(email)).isMailed).toBe(true);
    expect(other.mails.map(({ to }) => to)).toEqual([[email]]);
  });

  test('ends, with the reset links that it carried, when its admin is demoted', async () => {
    const email = 'forgetful@example.com';
    await joined(api, email, ADMIN);
    await write(await joined(api, 'postmaster@example.com', ADMIN), smtp.channel);
    await askReset(email);
    const link = await mailedLink(smtp, email);
    expect(await opens(link)).toBe(true);
    await setRoles('postmaster@example.com', { role: 'editor' });
    expect([await opens(link), (await renew(email)).isMailed]).toEqual([false, false]);
    await approve(api);
    expect((await renew(email)).isMailed).toBe(true);
  });
});

describe('a link', () => {
  const IN_TEAM = { role: 'viewer', team: 'links' } as const;
  beforeAll(async () => {
    const body = { selector: { groups: ['links'] } };
    expect((await api.call('PUT', '/v1/teams/links', { body })).status).toBe(200);
  });

  test('works only while its maker may manage the person', async () => {
    const maker = await joined(api, 'maker@example.com', ADMIN);
    const made = await maker.post<CreatedToken>('/v1/tokens', { name: 'made', scopes: ['admin'] });
    await joined(api, 'lost@example.com', VIEWER);
    const links = [
      await invite(maker, 'in-team@example.com', IN_TEAM),
      await invite(maker, 'outside@example.com', VIEWER),
      await invite(api.as(made.body.token), 'by-token@example.com', IN_TEAM),
      secretOf((await maker.post<UserLink>('/v1/users/lost@example.com/links')).body.url),
    ];
    const open = () => Promise.all(links.map(opens));
    expect(await open()).toEqual([true, true, true, true]);
    await setRoles('maker@example.com', { role: 'admin', team: 'links' });
    expect(await open()).toEqual([true, false, false, false]);
    expect((await api.call('DELETE', '/v1/users/maker@example.com')).status).toBe(204);
    expect(await open()).toEqual([false, false, false, false]);
    const join = { link: links[0], password: PASSWORD };
    expect((await new Browser(api).post('/v1/session/join', join)).status).toBe(401);
    const renewed = await api.call<UserLink>('POST', '/v1/users/outside@example.com/links');
    expect(await opens(secretOf(renewed.body.url))).toBe(true);
  });

  test('ends when an invited person gets other roles', async () => {
    const link = await invite(api, 'rising@example.com', IN_TEAM);
    expect(await opens(link)).toBe(true);
    await setRoles('rising@example.com', ADMIN);
    expect(await opens(link)).toBe(false);
  });
});
