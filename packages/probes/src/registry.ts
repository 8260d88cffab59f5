/** The probe for each check type. A new type needs a file and a line here, and its description in `packages/protocol/src/check-definitions/`. */
import { checkKindOf, type CheckDefinition, type CheckType } from '@trustmonitor/protocol';
import { attempt } from './attempt.ts';
import { probeBrowser } from './checks/browser.ts';
import { probeClosed } from './checks/closed.ts';
import { probeDns } from './checks/dns.ts';
import { probeDnssec } from './checks/dnssec.ts';
import { probeGrpc } from './checks/grpc.ts';
import { probeHttp } from './checks/http.ts';
import { probeIcmp } from './checks/icmp.ts';
import { probeJourney } from './checks/journey.ts';
import { probePlugin } from './checks/plugin.ts';
import { probeSmtp } from './checks/smtp.ts';
import { probeTcp } from './checks/tcp.ts';
import { probeTls } from './checks/tls.ts';
import { probeUdp } from './checks/udp.ts';
import { probeVendor } from './checks/vendor.ts';
import { probeWebsocket } from './checks/websocket.ts';
import { ProbeFailure } from './failure.ts';
import type { Probe } from './probe.ts';
import { probeAmqp } from './services/amqp.ts';
import { probeDocker } from './services/docker.ts';
import { probeMongodb } from './services/mongodb/probe.ts';
import { probeMqtt } from './services/mqtt.ts';
import { probeMysql } from './services/mysql/probe.ts';
import { probeNtp } from './services/ntp.ts';
import { probePostgres } from './services/postgres/probe.ts';
import { probeRedis } from './services/redis/probe.ts';
import { probeSnmp } from './services/snmp.ts';

type CheckOf<K extends CheckType> = Extract<
  CheckDefinition,
  { type: K extends CheckDefinition['type'] ? K : K extends 'composite' ? 'heartbeat' : 'plugin' }
>;

/** For the types on which the coordinator votes. */
const refuse: Probe<CheckOf<'heartbeat'>> = (check, context) =>
  attempt(check, context, () => {
    throw new ProbeFailure('unsupported', `agents do not probe checks of type ${check.type}`);
  });

/** Behind a function, a bundled probe is loaded only when its type is first checked. */
export const PROBES: { readonly [K in CheckType]: Probe<CheckOf<K>> } = {
  http: (check, context) => probeHttp(check, context),
  tcp: (check, context) => probeTcp(check, context),
  tls: (check, context) => probeTls(check, context),
  dns: (check, context) => probeDns(check, context),
  icmp: (check, context) => probeIcmp(check, context),
  grpc: (check, context) => probeGrpc(check, context),
  websocket: (check, context) => probeWebsocket(check, context),
  smtp: (check, context) => probeSmtp(check, context),
  udp: (check, context) => probeUdp(check, context),
  dnssec: (check, context) => probeDnssec(check, context),
  journey: (check, context) => probeJourney(check, context),
  browser: (check, context) => probeBrowser(check, context),
  plugin: (check, context) => probePlugin(check, context),
  vendor: (check, context) => probeVendor(check, context),
  postgres: (check, context) => probePostgres(check, context),
  mysql: (check, context) => probeMysql(check, context),
  redis: (check, context) => probeRedis(check, context),
  mongodb: (check, context) => probeMongodb(check, context),
  mqtt: (check, context) => probeMqtt(check, context),
  amqp: (check, context) => probeAmqp(check, context),
  snmp: (check, context) => probeSnmp(check, context),
  ntp: (check, context) => probeNtp(check, context),
  docker: (check, context) => probeDocker(check, context),
  heartbeat: refuse,
  composite: refuse,
};

export function probeOf(check: CheckDefinition): Probe<CheckDefinition> {
  if (check.expect === 'down') return probeClosed;
  // The registry's type guarantees that the probe matches the check.
  return PROBES[checkKindOf(check).type] as Probe<CheckDefinition>;
}
