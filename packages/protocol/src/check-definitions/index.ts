/** The check types, in display order. To add one, add a file and a line here, and its probe. */
import { BROWSER } from './browser.ts';
import { COMPOSITE } from './composite.ts';
import { DNS } from './dns.ts';
import { DNSSEC } from './dnssec.ts';
import { GRPC } from './grpc.ts';
import { HEARTBEAT } from './heartbeat.ts';
import { HTTP } from './http.ts';
import { ICMP } from './icmp.ts';
import { JOURNEY } from './journey.ts';
import { PLUGIN } from './plugin.ts';
import { AMQP, MQTT } from './services/brokers.ts';
import { MYSQL, POSTGRES, REDIS } from './services/databases.ts';
import { NTP, SNMP } from './services/devices.ts';
import { DOCKER } from './services/docker.ts';
import { MONGODB } from './services/mongodb.ts';
import { SMTP } from './smtp.ts';
import { TCP } from './tcp.ts';
import { TLS } from './tls.ts';
import { UDP } from './udp.ts';
import { VENDOR } from './vendor.ts';
import { WEBSOCKET } from './websocket.ts';

export const CHECK_KINDS = [
  HTTP,
  TCP,
  TLS,
  DNS,
  ICMP,
  GRPC,
  WEBSOCKET,
  SMTP,
  UDP,
  DNSSEC,
  PLUGIN,
  HEARTBEAT,
  JOURNEY,
  BROWSER,
  VENDOR,
  POSTGRES,
  MYSQL,
  REDIS,
  MONGODB,
  MQTT,
  AMQP,
  SNMP,
  NTP,
  DOCKER,
  COMPOSITE,
] as const;
