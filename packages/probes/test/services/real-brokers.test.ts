/** Real Mosquitto and RabbitMQ: healthy, frozen, starting, with a wrong password, and over TLS. */
// @module-tag scenario
import { userInfo } from 'node:os';
import { freePort } from '@trustmonitor/testkit/targets';
import { expect } from 'vitest';
import {
  CA,
  LOGIN,
  needs,
  openServers,
  PASSWORD,
  startRabbitmq,
  WRONG_LOGIN,
} from '../support/real-services.ts';
import { ask, expectDownWhileFrozen, expectTls, soon } from '../support/ask-service.ts';

needs('mosquitto', 'mosquitto_pub')('Mosquitto', async () => {
  const { servers, files } = openServers();
  const [port, tlsPort, webPort] = [await freePort(), await freePort(), await freePort()];
  const passwords = servers.write('passwords', `${LOGIN}\n`);
  servers.run(['mosquitto_passwd', '-U', passwords]);
  const config = `user ${userInfo().username}\npassword_file ${passwords}\nlistener ${port} 127.0.0.1
listener ${tlsPort} 127.0.0.1\ncertfile ${files.certificate}\nkeyfile ${files.key}
listener ${webPort} 127.0.0.1\nprotocol websockets\nsocket_domain ipv4\n`;
  const url = `mqtt://${LOGIN}@127.0.0.1:${port}`;
  const publish = (...args: string[]) =>
    servers.run([
      'mosquitto_pub',
      '-h',
      '127.0.0.1',
      '-p',
      `${port}`,
      '-u',
      'monitor-1',
      '-P',
      PASSWORD,
      ...args,
    ]);

  // It opens its ports when it is ready.
  expect(await ask(url)).toMatch(/^down connect_refused/);
  const service = servers.start(['mosquitto', '-c', servers.write('mosquitto.conf', config)]);
  await soon(url).toBe('up');
  publish('-t', 'pump/1/state', '-m', 'FAULT', '-r');
  const pump = { mqtt: { topic: 'pump/+/state' }, assertions: ['body contains "OK"'] };
  expect(await ask(url, pump)).toMatch(/^down assertion_failed: .* was "FAULT"$/);
  const web = `mqtt+ws://${LOGIN}@127.0.0.1:${webPort}/mqtt`;
  expect(await ask(web, { ...pump, assertions: ['body == "FAULT"'] })).toBe('up');

  await soon(`${url}/sensor/#`, {}, { withinMs: 1_000 }).toBe(
    'down read_timeout: the broker answers, but no message came on sensor/#',
  );
  const publisher = setInterval(() => publish('-t', 'sensor/temp', '-m', '{"celsius":21.5}'), 300);
  const warm = await ask(`${url}/sensor/#`, { assertions: ['json($.celsius) > 20'] });
  clearInterval(publisher);
  expect(warm).toBe('up');

  expect(await ask(`mqtt://${WRONG_LOGIN}@127.0.0.1:${port}`)).toBe(
    'down login_refused: Connection refused: not authorized',
  );
  await expectDownWhileFrozen(service, url);
  await expectTls(`mqtts://${LOGIN}@127.0.0.1:${tlsPort}`, { mqtt: { tls: { ca: CA } } });
});

needs('rabbitmq-server', 'epmd')('RabbitMQ', async () => {
  const { service, port, tlsPort } = await startRabbitmq();
  const url = `amqp://${LOGIN}@127.0.0.1:${port}`;

  // It opens its ports at the end of its start.
  expect(await ask(url)).toMatch(/^down connect_refused/);
  await soon(url).toBe('up');
  const idle = ['json($.messages) == 0', 'json($.consumers) == 0'];
  await soon(`${url}/%2F`, { amqp: { queue: 'mail' }, assertions: idle }).toBe('up');
  expect(await ask(url, { amqp: { queue: 'none' } })).toMatch(
    /^down service_error: NOT_FOUND - no queue/,
  );
  expect(await ask(`${url}/other`)).toMatch(/^down login_refused: NOT_ALLOWED - vhost other/);
  expect(await ask(`amqp://${WRONG_LOGIN}@127.0.0.1:${port}`)).toMatch(
    /^down login_refused: ACCESS_REFUSED/,
  );
  await expectDownWhileFrozen(service, url);
  await expectTls(`amqps://${LOGIN}@127.0.0.1:${tlsPort}`, { amqp: { tls: { ca: CA } } });
});
