/** Real snmpd and chrony: healthy, frozen, starting, and with a wrong password. Neither speaks TLS here. */
// @module-tag scenario
import { freePort } from '@trustmonitor/testkit/targets';
import { expect } from 'vitest';
import {
  LOGIN,
  needs,
  openServers,
  PASSWORD,
  startChrony,
  startSnmpd,
  WRONG_LOGIN,
} from '../support/real-services.ts';
import { ask, expectDownWhileFrozen, SHORTLY, soon } from '../support/ask-service.ts';

const [CONTACT, LOCATION] = ['1.3.6.1.2.1.1.4.0', '.1.3.6.1.2.1.1.6.0'];

needs('snmpd')('snmpd', async () => {
  const { service, port } = await startSnmpd();
  const at = (login: string) => `snmp://${login}@127.0.0.1:${port}`;
  const url = at(PASSWORD);

  await soon(url, { assertions: ['json($) >= 0'] }).toBe('up');
  expect(await ask(`${url}/${CONTACT}`, { assertions: ['json($) < 3'] })).toBe('up');
  const active = { snmp: { oid: LOCATION, version: 1 as const }, assertions: ['body == "active"'] };
  expect(await ask(url, active)).toMatch(/^down assertion_failed: .* was "inactive"$/);
  expect(await ask(`${url}/1.3.6.1.2.1.1.99.0`)).toMatch(/^down service_error: No Such Object/);
  expect(await ask(at('wrong'), {}, SHORTLY)).toMatch(/^down read_timeout: .*community/);
  await expectDownWhileFrozen(service, url);

  const encrypted = { snmp: { authProtocol: 'sha256' as const, privacyPassword: 'private-horse' } };
  expect(await ask(at(LOGIN), encrypted)).toBe('up');
  expect(await ask(at(WRONG_LOGIN), encrypted)).toMatch(/^down login_refused: .*Digest/);
  expect(await ask(at(`nobody:${PASSWORD}`), encrypted)).toMatch(/^down login_refused/);
  await service.close();
  expect(await ask(url)).toMatch(/^down connect_refused/);
});

needs('chronyd')('chrony', async () => {
  const { servers } = openServers();
  const port = await freePort();
  const url = `ntp://127.0.0.1:${port}`;

  const starting = startChrony(servers, port);
  await soon(url).toMatch(/^down service_error: the clock is not synchronised/);
  await starting.close();
  const service = startChrony(servers, port, 'local stratum 8');
  const near = ['json($.stratum) == 8', 'json($.offsetMs) < 5000', 'json($.offsetMs) > -5000'];
  await soon(url, { assertions: near }).toBe('up');
  await expectDownWhileFrozen(service, url);
});
