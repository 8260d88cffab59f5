import { createServer } from 'node:http';
import { userInfo } from 'node:os';
import { freePort, listen } from '@trustmonitor/testkit/targets';
import { using } from '../probing.ts';
import {
  LOGIN,
  openServers,
  PASSWORD,
  startChrony,
  startRabbitmq,
  startSnmpd,
  WRONG_LOGIN,
} from '../real-services.ts';
import { administer, latencyRow, row, type Pair, type Subject } from './row.ts';

export const BROKER_AND_DEVICE_SUBJECTS: readonly Subject[] = [
  {
    name: 'Mosquitto beside mosquitto_sub',
    type: 'mqtt',
    programs: ['mosquitto', 'mosquitto_sub'],
    async rows() {
      const { servers } = openServers();
      const port = await freePort();
      servers.start([
        'mosquitto',
        '-c',
        servers.write(
          'mosquitto.conf',
          `user ${userInfo().username}\nallow_anonymous true\nlistener ${port} 127.0.0.1\n`,
        ),
      ]);
      const pair = (at: number, retained = true): Pair => ({
        monitor: { url: `mqtt://127.0.0.1:${at}/heat`, timeout: '2s', mqtt: { retained } },
        client: `mosquitto_sub -h 127.0.0.1 -p ${at} -t heat -C 1 -W 2 ${retained ? '' : '-R'}`,
      });
      const publish = `mosquitto_pub -h 127.0.0.1 -p ${port} -t heat -m 21 -r`;
      await administer(publish);
      await row('a retained message', 'up', pair(port));
      await latencyRow(port, pair);
      await row('a dead sensor', 'down', pair(port, false), { words: /no new message/ });
      servers.start(`${publish} --repeat 500 --repeat-delay 0.2`.split(' '));
      await row('a live sensor', 'up', pair(port, false));
    },
  },
  {
    name: 'RabbitMQ beside amqp-tools',
    type: 'amqp',
    programs: ['rabbitmq-server', 'epmd', 'amqp-declare-queue'],
    async rows() {
      const { port } = await startRabbitmq('vm_memory_high_watermark.absolute = 1MB');
      const pair = (at: number, login = LOGIN): Pair => ({
        monitor: { url: `amqp://${login}@127.0.0.1:${at}`, amqp: { queue: 'mail' } },
        client: `amqp-declare-queue -u amqp://${login}@127.0.0.1:${at} -d -q mail`,
      });
      await row('a queue', 'up', pair(port));
      await latencyRow(port, pair, [-1, 'The client closes its channel before its connection.']);
      await row('a wrong password', 'down', pair(port, WRONG_LOGIN), { words: /ACCESS_REFUSED/ });
      await row(
        'a memory alarm',
        'up',
        {
          ...pair(port),
          fully: `timeout 2 amqp-publish -u amqp://${LOGIN}@127.0.0.1:${port} -r mail -b a`,
        },
        { differs: ['warns', 'The broker tells only those who publish, and a check does not.'] },
      );
    },
  },
  {
    name: 'snmpd beside snmpget',
    type: 'snmp',
    programs: ['snmpd', 'snmpget'],
    async rows() {
      const { port } = await startSnmpd();
      const pair = (at: number, oid = '1.3.6.1.2.1.1.3.0'): Pair => ({
        monitor: { url: `snmp://${PASSWORD}@127.0.0.1:${at}/${oid}`, snmp: { version: 1 } },
        client: `snmpget -v1 -c ${PASSWORD} 127.0.0.1:${at} ${oid}`,
      });
      await row('the uptime', 'up', pair(port));
      await latencyRow(port, pair);
      await row('no such object', 'down', pair(port, '1.3.6.1.2.1.1.99.0'), {
        words: /NoSuchName/,
      });
    },
  },
  {
    name: 'chrony beside chronyd -Q',
    type: 'ntp',
    programs: ['chronyd'],
    async rows() {
      const { servers } = openServers();
      const [port, unset] = [await freePort(), await freePort()];
      startChrony(servers, port, 'local stratum 8');
      startChrony(servers, unset);
      const pair = (at: number): Pair => ({
        monitor: { url: `ntp://127.0.0.1:${at}` },
        // With -Q it only prints the offset.
        client: `chronyd -Q -t 2 -u ${userInfo().username} 'server 127.0.0.1 port ${at} iburst maxsamples 1' 'pidfile ${servers.folder}/client.pid'`,
      });
      await row('synchronised', 'up', pair(port));
      await latencyRow(port, pair);
      await row('not synchronised', 'down', pair(unset), { words: /not synchronised/ });
    },
  },
  {
    // An engine needs rights that few test machines give.
    name: 'a scripted Engine API beside docker',
    type: 'docker',
    programs: ['docker'],
    async rows() {
      const running = { Status: 'running', Running: true, StartedAt: new Date().toISOString() };
      const container = {
        Id: 'web',
        State: running as object,
        Config: { Healthcheck: { Interval: 3_600e9 } },
      };
      const { port } = await using(
        listen(createServer((_, response) => response.end(JSON.stringify(container)))),
      );
      const pair = (at: number): Pair => ({
        monitor: { url: `docker://127.0.0.1:${at}/web` },
        client: `docker -H tcp://127.0.0.1:${at} container inspect -f '{{.State.Status}}' web | grep running`,
      });
      await row('running', 'up', pair(port));
      container.State = { ...running, Health: { Status: 'starting' } };
      await row('before its first health check', 'up', pair(port));
      container.State = { ...running, Status: 'paused', Paused: true };
      await row('paused', 'down', pair(port), { words: /paused/ });
    },
  },
];
