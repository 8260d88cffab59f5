/** Monitors whose target is a connection string. */
import { expect, test } from 'vitest';
import { checkKindOf, targetOf } from '../../src/check-definitions/check.ts';
import { isTrustMonitorError } from '../../src/errors.ts';
import { completeMonitorWithSecrets } from '../../src/monitors/complete-monitor.ts';
import { exposedSecrets } from '../../src/monitors/exposed-secrets.ts';
import { monitorInputParser, type MonitorInput } from '../../src/monitors/monitor-input.ts';
import { monitorNameOf } from '../../src/monitors/monitor-names.ts';
import { monitorParser } from '../../src/monitors/monitor.ts';
import { writtenMonitor } from '../../src/monitors/written-monitor.ts';

const complete = (input: MonitorInput) =>
  completeMonitorWithSecrets(monitorInputParser.parse(input));
function read(input: MonitorInput) {
  const { check } = complete(input).monitor;
  return checkKindOf(check).serviceOf?.(check);
}
const PEM = `-----BEGIN CERTIFICATE-----\n${'AbC1\n'.repeat(2_000)}`;

test.each<[MonitorInput, type: string, target: string]>([
  [
    { url: 'postgres://a-b:hush@db.test/shop-prod?sslmode=require' },
    'postgres',
    'postgres://db.test/shop-prod',
  ],
  [{ endpoint: 'postgresql://db.test?user=a&password=hush' }, 'postgres', 'postgresql://db.test'],
  [{ url: 'mysql://a:hush/#?%z@db.test', ipFamily: 'ipv6' }, 'mysql', 'mysql://db.test'],
  [
    {
      url: 'mysql://db.test',
      mysql: { password: 'hush', query: "select '\\n',\n\t'😀\u007f'", tls: { ca: PEM } },
    },
    'mysql',
    'mysql://db.test',
  ],
  [{ url: 'rediss://hush@[::1]:7000/2', redis: { key: 'a' } }, 'redis', 'rediss://[::1]:7000/2'],
  [
    { url: 'mongodb://a:hush@a.test,b.test:1/?authSource=x&w=1' },
    'mongodb',
    'mongodb://a.test,b.test:1',
  ],
  [
    {
      url: 'mongodb://a:hush==@a.test:1/?ssl=true&replicaSet=globaldb&retrywrites=false&maxIdleTimeMS=120000&appName=@acct@',
    },
    'mongodb',
    'mongodb://a.test:1',
  ],
  [{ url: 'postgres://db.test/a?user=a@b&password=c@hush' }, 'postgres', 'postgres://db.test/a'],
  [{ url: 'mongodb+srv://a:hush@c.db.test' }, 'mongodb', 'mongodb+srv://c.db.test'],
  [{ url: 'mqtt://a.test/pumps/#' }, 'mqtt', 'mqtt://a.test/pumps/#'],
  [
    { url: 'amqp://a.test', amqp: { tls: { client: { certificate: PEM, key: 'hush' } } } },
    'amqp',
    'amqp://a.test',
  ],
  [{ url: 'snmp://hush@a.test', snmp: { version: 1 } }, 'snmp', 'snmp://a.test'],
  [{ url: 'snmp://a:hush@a.test', snmp: { privacyPassword: 'hush' } }, 'snmp', 'snmp://a.test'],
  [{ url: 'ntp://a.test' }, 'ntp', 'ntp://a.test'],
  [{ url: `podman://${'a1'.repeat(32)}` }, 'docker', `podman://${'a1'.repeat(32)}`],
])('address %# is signed as a plugin, without its secrets', (input, type, target) => {
  const { monitor, secrets } = complete(input);
  expect(monitorParser.parse(monitor).check).toMatchObject({
    type: 'plugin',
    plugin: { name: `trustmonitor-${type}` },
  });
  expect([targetOf(monitor.check), monitor.name]).toEqual([target, target]);
  expect(JSON.stringify(monitor)).not.toContain('hush');
  expect(JSON.stringify(secrets).includes('hush')).toBe(JSON.stringify(input).includes('hush'));
  expect(exposedSecrets(monitor)).toEqual([]);
  expect(complete(writtenMonitor(monitor))).toEqual({ monitor, secrets: {} });
});

test.each<[MonitorInput, earlier: string, object]>([
  [
    { url: 'postgres://a:1,b/x,y?target_session_attrs=read-write&sslmode=verify-ca' },
    'postgres://a:1/x,y?sslmode=verify-full',
    {
      endpoints: [{ port: 1 }, { host: 'b', port: 5432 }],
      tls: { verify: true },
      acceptsAnyName: false,
    },
  ],
  [
    { url: 'mysql://a?ssl={"rejectUnauthorized": true}' },
    'mysql://a?sslmode=verify-full',
    { tls: { verify: true }, acceptsAnyName: false },
  ],
  [{ url: 'mysql://a?allowPublicKeyRetrieval=true' }, 'mysql://a', { isTlsOptional: true }],
  [
    { url: 'mqtt://a/b', mqtt: { retained: false } },
    'mqtt://a/b',
    { options: { retained: false } },
  ],
])('%j needs a newer agent, and 0.7.0 can read it', (input, earlier, service) => {
  const { monitor } = complete(input);
  const signed = 'plugin' in monitor.check ? Object.entries(monitor.check.plugin.arguments) : [];
  expect(signed.flatMap(([name, value]) => (name.includes('_') ? [] : value))).toEqual([earlier]);
  expect(read(input)).toMatchObject(service);
  expect(writtenMonitor(monitor)).toMatchObject(input);
});

test('texts reach the agent as they were written', () => {
  const query = `select '\\n',\n\t'${'😀'.repeat(5_000)}\u007f'`;
  expect(read({ url: 'mysql://a', mysql: { query, tls: { ca: PEM } } })).toMatchObject({
    options: { query },
    tls: { ca: PEM },
  });
  const passwords = ['p%40ss', 'a/b#c?d%zz', 'a@b'].map(
    (written) => complete({ url: `postgres://u:${written}@db/x` }).secrets['postgres.password'],
  );
  expect(passwords).toEqual(['p@ss', 'a/b#c?d%zz', 'a@b']);
});

test.each<[MonitorInput, port: number | undefined, tls: string]>([
  [{ url: 'postgres://a' }, 5432, 'optional'],
  [{ url: 'postgres://a?sslmode=disable' }, 5432, 'off'],
  [{ url: 'postgres://a?sslmode=require', postgres: { tls: { minVersion: 1.3 } } }, 5432, 'any'],
  [{ url: 'postgres://a?sslmode=require', postgres: { tls: { ca: PEM } } }, 5432, 'verified'],
  [{ url: 'mysql://a?ssl-mode=VERIFY_IDENTITY' }, 3306, 'verified'],
  [{ url: 'mongodb://a?tls=true&tlsAllowInvalidCertificates=true' }, 27_017, 'any'],
  [{ url: 'mysql://a?reconnect=true' }, 3306, 'optional'],
  [{ url: 'postgres://a?sslmode=require&supa=base-pooler.x&pgbouncer=true' }, 5432, 'any'],
  [{ url: 'postgres://a?options=endpoint%3Dep-x&channel_binding=require' }, 5432, 'any'],
  [{ url: 'postgres://a?sslmode=verify-full&channel_binding=require' }, 5432, 'verified'],
  [{ url: 'postgres://a?sslrootcert=system' }, 5432, 'verified'],
  [{ url: 'postgres://a?sslmode=require&sslrootcert=system' }, 5432, 'verified'],
  [
    { url: 'postgres://a?sslmode=require&sslaccept=strict', postgres: { tls: {} } },
    5432,
    'verified',
  ],
  [{ url: 'mysql://a?sslaccept=strict' }, 3306, 'verified'],
  [{ url: 'mysql://a?sslaccept=accept_invalid_certs' }, 3306, 'any'],
  [{ url: 'rediss://a?ssl_cert_reqs=required&family=0' }, 6379, 'verified'],
  [{ url: 'rediss://a?ssl_cert_reqs=none' }, 6379, 'any'],
  [{ url: 'rediss://a?ssl_cert_reqs=CERT_NONE' }, 6379, 'any'],
  [{ url: 'mqtt://a', mqtt: { tls: {} } }, 8883, 'verified'],
  [{ url: 'amqps://a', amqp: { tls: { verify: false } } }, 5671, 'any'],
  [{ url: 'docker://a/web' }, 2375, 'off'],
  [{ url: 'docker://a:2376/web' }, 2376, 'verified'],
  [{ url: 'docker://web' }, undefined, 'off'],
])('the port and TLS of address %#', (input, port, mode) => {
  const { endpoints, tls, isTlsOptional } = read(input)!;
  const required = tls?.verify === true ? 'verified' : 'any';
  const found = tls === null ? 'off' : isTlsOptional ? 'optional' : required;
  expect([endpoints[0]?.port, found]).toEqual([port, mode]);
});

test.each<[MonitorInput, where: string, words: string]>([
  [{ type: 'redis', host: 'a' }, '/host', 'give `url`'],
  [{ type: 'redis', url: 'mysql://u:hush@a' }, '/url', 'such as redis://'],
  [{ url: 'postgress://u:hush@a' }, '/url', 'not an http'],
  [{ url: 'postgresql+psycopg2://u:hush==@a' }, '/url', 'postgres://user@host/db'],
  [{ url: 'jdbc:postgresql://a:1/x?user=a&password=hush' }, '/url', 'postgres://user@host/db'],
  [{ url: 'jdbc:mysql://a/x?password=a@hush' }, '/url', 'mysql://user@host/db'],
  [{ url: 'a:1,password=hush,ssl=True,abortConnect=False' }, '/url', 'redis://host'],
  [{ url: "host=a port=1 password='a hush'" }, '/url', 'postgres://user@host/db'],
  [{ url: 'Server=x;Pwd={a;hush}' }, '/url', 'type tcp'],
  [{ url: 'u:hush@tcp(a:3306)/x' }, '/url', 'mysql://user@host/db'],
  [{ type: 'websocket', url: 'https://u:hush@a' }, '/url', 'not a ws'],
  [{ url: 'mysql://a?verifyServerCertificate=true' }, '/url', '`verify: true`'],
  [{ url: 'mysql://a?ssl_verify_cert=true' }, '/url', '`verify: true`'],
  [{ url: 'rediss://a?ssl_ca_certs=/ca.pem' }, '/url', 'read no files'],
  [{ url: 'postgres://a?sslrootcert=/ca.pem', postgres: { tls: {} } }, '/url', 'read no files'],
  [{ url: 'postgres://a?sslmode=disable&sslaccept=strict' }, '/url', 'keep one'],
  [{ url: 'redis://a?family=6' }, '/url', 'ipFamily'],
  [{ url: 'redis://:hush' }, '/url', 'no valid host'],
  [{ url: 'redis://a:70000' }, '/url', 'no valid host'],
  [{ url: 'redis://a/cache' }, '/url', 'number of a database'],
  [{ url: 'postgres://u:hush@a/b?x=c@d' }, '/url', '%40'],
  [{ url: 'mysql://a,b' }, '/url', 'several hosts'],
  [{ url: 'postgres://a?sslrootcert=/ca.pem' }, '/url', 'postgres.tls'],
  [{ url: 'postgres://a?sslmode=verify' }, '/url', 'verify-full'],
  [{ url: 'postgres://a?target_session_attrs=master' }, '/url', 'read-write'],
  [{ url: 'mysql://a?allowPublicKeyRetrieval=false' }, '/url', 'ssl-mode=REQUIRED'],
  [{ url: 'postgres://a?port=5433' }, '/url', 'into the address'],
  [{ url: 'mqtt://a', mqtt: { retained: false } }, '/mqtt/retained', 'topic'],
  [{ url: 'mysql://a?token=hush' }, '/url', 'parameter token'],
  [{ url: 'mysql://u:hush@a', mysql: { password: 'other' } }, '/mysql/password', 'keep one'],
  [{ url: 'mysql://a?tls=false', mysql: { tls: {} } }, '/mysql/tls', 'turns TLS off'],
  [{ url: 'mysql://a', postgres: {} }, '/postgres', 'type mysql'],
  [{ url: 'mongodb://a', mongodb: { command: '{"drop": "a"}' } }, '/mongodb/command', 'only reads'],
  [
    { url: 'mongodb://a', mongodb: { command: '{"aggregate": "a", "pipeline": [{"$out": "b"}]}' } },
    '/mongodb/command',
    '$out',
  ],
  [{ url: 'mqtt://a', mqtt: { topic: 'a/#/b' } }, '/mqtt/topic', 'wildcard'],
  [{ url: 'snmp://a/sysUpTime.0' }, '/url', 'in numbers'],
  [{ url: 'snmp://a', snmp: { version: 3 } }, '/snmp/username', 'required'],
  [{ url: 'ntp://u:hush@a' }, '/url', 'login'],
  [{ url: 'docker://a:2375' }, '/url', 'names no container'],
  [{ url: 'docker://a/../info' }, '/url', 'no valid name'],
  [{ type: 'plugin', plugin: 'trustmonitor-redis' }, '/plugin', 'type: redis'],
])('%j is refused at %s', (input, where, words) => {
  expect(() => complete({ name: 'a', ...input })).toThrow(
    expect.toSatisfy(
      (error) =>
        isTrustMonitorError(error) &&
        error.where === where &&
        error.message.includes(words) &&
        !error.message.includes('hush'),
    ),
  );
});

test('assertions that were written for web pages are not inherited', () => {
  const assertions = ['body contains "ok"', 'cert.daysLeft > 14', 'latency < 1s'];
  const { check } = completeMonitorWithSecrets({ url: 'redis://a' }, { assertions }).monitor;
  expect(check.assertions.map(({ subject }) => subject)).toEqual(['latency']);
});

test('a connection string in another syntax does not put its password into a name', () => {
  expect(monitorNameOf({ url: 'a:1,password=hush' })).toBe('a:1,password=***');
});
