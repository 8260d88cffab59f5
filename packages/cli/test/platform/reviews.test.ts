/** A terminal shows what the server says an action costs, and asks. A script is not asked. */
import { HOUR_MS, type CreatedToken, type SilenceResource } from '@trustmonitor/protocol';
import { PassThrough } from 'node:stream';
import { afterAll, expect, test, vi } from 'vitest';
import { testNetwork } from '../../../coordinator/test/support/network.ts';
import { joined } from '../../../coordinator/test/support/people.ts';
import { startSmtp } from '../../../coordinator/test/support/smtp.ts';
import { callOk } from '../../../coordinator/test/support/sources.ts';
import { tm } from '../support/harness.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const env = { TM_URL: api.url, TM_TOKEN: await network.token(), NO_COLOR: '1' };
const smtp = await startSmtp();
afterAll(smtp.close);
await callOk(api, 'POST', '/v1/channels', smtp.channel);

/** Runs the command in a terminal, where a person types `answer`. */
async function answering(answer: string, line: string) {
  const stdin = Object.assign(new PassThrough(), { isTTY: true });
  stdin.write(`${answer}\n`);
  using _input = vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin as never);
  using _prompt = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  return await tm(line.split(' '), { env, stdoutIsTerminal: true });
}

test('a change of roles names the tokens that it revokes, and waits for a yes', async () => {
  const ada = await joined(api, 'ada@example.com', { role: 'admin' });
  const create = async (name: string, scope: string) =>
    api.as(
      (await callOk<CreatedToken>(ada, 'POST', '/v1/tokens', { name, scopes: [scope] })).token,
    );
  const pipeline = await create('pipeline', 'monitors:write');
  await create('dashboard', 'monitors:read');
  const readStatus = async () => (await pipeline.call('GET', '/v1/session')).status;
  const line = 'users edit ada@example.com --role viewer';

  const declined = await answering('n', line);
  expect(declined.stderr).toContain('They change from admin to viewer.');
  expect(declined.stderr).toContain('This revokes 1 API token (pipeline)');
  expect([declined.code === 0, await readStatus()]).toEqual([false, 200]);
  expect([(await answering('y', line)).code, await readStatus()]).toEqual([0, 401]);
});

test('the end of a silence names only the alerts that nothing else holds', async () => {
  const until = new Date(Date.now() + HOUR_MS).toISOString();
  const silence = async (...monitors: string[]) => {
    const body = { match: { monitors }, until, reason: 'Load test' };
    return (await callOk<SilenceResource>(api, 'POST', '/v1/silences', body)).id;
  };
  const monitors = ['acked', 'cart', 'twice', 'up'];
  await Promise.all(monitors.map((id) => network.watch(id)));
  await silence('twice');
  const id = await silence(...monitors);
  await network.trigger(['acked', 'cart', 'twice'], 'down');
  const acked = await api.incidentOf('acked', 'open');
  await callOk(api, 'POST', `/v1/alerts/${acked.id}/ack`, { group: false });

  const { stderr } = await answering('n', `silences delete ${id}`);
  expect(stderr).toContain('It ends for 4 monitors (acked, cart, twice, up).');
  expect(stderr).toContain('Notifications go out at once for 1 alert (cart is down).');
  const script = await tm(['silences', 'delete', id], { env });
  expect(script).toMatchObject({ code: 0, stderr: '' });
});

test('a yes does not count for a cost that arose while the question was open', async () => {
  await network.watch('late');
  const until = new Date(Date.now() + HOUR_MS).toISOString();
  const body = { match: { monitors: ['late'] }, until, reason: 'Move' };
  const { id } = await callOk<SilenceResource>(api, 'POST', '/v1/silences', body);
  const stdin = Object.assign(new PassThrough(), { isTTY: true });
  using _input = vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin as never);
  using prompt = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const countQuestions = () =>
    prompt.mock.calls.filter(([text]) => String(text).includes('Move')).length;

  const run = tm(['silences', 'delete', id], { env, stdoutIsTerminal: true });
  await expect.poll(countQuestions).toBe(1);
  await network.trigger(['late'], 'down');
  stdin.write('y\n');
  await expect.poll(countQuestions).toBe(2);
  stdin.write('n\n');
  expect((await run).stderr).toMatch(/Nobody is paged now[^]*have changed[^]*\(late is down\)/);
  expect(await api.get(`/v1/silences/${id}`)).toMatchObject({ state: 'active' });
});

test('a token that is in use is revoked after one question', async () => {
  const { id, token } = await callOk<CreatedToken>(api, 'POST', '/v1/tokens', {
    name: 'busy',
    scopes: ['read'],
  });
  await api.as(token).get('/v1/monitors');
  const { code, stderr } = await answering('y', `tokens delete ${id}`);
  expect([code, stderr]).toEqual([0, expect.stringContaining('used within the last hour')]);
});

test('a change of roles says that it ends an invitation', async () => {
  await callOk(api, 'POST', '/v1/users', { email: 'bo@example.com', roles: [{ role: 'viewer' }] });
  const { stderr } = await answering('n', 'users edit bo@example.com --role editor');
  expect(stderr).toContain('Their invitation stops working');
});

test('a deletion names what else a channel carries, and who is then not notified', async () => {
  const { id } = smtp.channel;
  const page = { title: 'Shop', groups: [{ name: 'All', select: {} }], updates: { channel: id } };
  await callOk(api, 'PUT', '/v1/status-pages/shop', page);
  const { stderr } = await answering('n', `channels delete ${id}`);
  expect(stderr).toContain('It is the last email channel');
  expect(stderr).toContain('The subscribers of Shop get no more mail.');
  expect(stderr).toMatch(/monitors notify nobody/);
});

test('what would be refused is not asked', async () => {
  await network.watch('local', { regions: ['eu'] });
  const { stderr } = await answering('y', 'regions drain eu');
  expect(stderr).toContain('local needs 1 independent region');
  expect(stderr).not.toContain('After this change');
});

test('an edit says once when an outage will be reported, also without a dry run', async () => {
  await network.watch('patient');
  for (const dry of [['--dry-run'], []]) {
    const { stderr } = await tm(['monitors', 'edit', 'patient', 'confirm.rounds=8', ...dry], {
      env,
    });
    expect(stderr.match(/An outage is reported .* raise confirm\.after/g)).toHaveLength(1);
  }
});
