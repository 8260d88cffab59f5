/** The types of Uptime Kuma -> kinds of checks (server/monitor-types). */
import { browserProbe } from '../browser/drafts.ts';
import { expectDown, type Probed } from '../draft.ts';
import { noteNewPingUrl, type AddNote } from '../notes.ts';
import { layered } from '../read-fields.ts';
import { at, given, isTrue, jsonOf, numberOf, orNull, textOf, type Fields } from '../values.ts';
import { retryingOf } from './alerts.ts';
import { translateDnsConditions } from './conditions.ts';
import { codesOf, draftHttp, familyOf, headersOf, tlsOf } from './http.ts';
import { SERVICES } from './services.ts';

export function draftProbe(type: string, monitor: Fields, note: AddNote): Probed {
  if (isTrue(monitor['upside_down'])) return upsideDown(type, monitor, note);
  const host = textOf(monitor['hostname']) ?? '';
  const port = numberOf(monitor['port']);
  switch (type) {
    case 'http':
    case 'keyword':
    case 'json-query':
      return draftHttp(type, monitor, note);
    case 'real-browser':
      return realBrowser(monitor);
    case 'port':
      return openPort(host, port, monitor, note);
    case 'ping': {
      const count = Math.min(20, Math.max(1, numberOf(monitor['ping_count']) ?? 1));
      return { input: { type: 'icmp', host, icmp: given({ count, ipFamily: familyOf(monitor) }) } };
    }
    case 'dns':
      return dns(host, port, monitor, note);
    case 'push':
      return push(monitor, note);
    case 'grpc-keyword':
      return grpc(monitor, note);
    case 'smtp':
      return smtp(host, port, monitor, note);
    case 'websocket-upgrade':
      return websocket(monitor, note);
    default:
      return SERVICES.get(type)?.(monitor, note) ?? { why: reasonFor(type) };
  }
}

const EXPECT_DOWN = expectDown('it is upside down, which this check type does not support');

/** Kuma inverts any failure. That equals `expect: down` only for types that test reachability alone. */
function upsideDown(type: string, monitor: Fields, note: AddNote): Probed {
  if (type !== 'port' && type !== 'ping') {
    return { why: 'it is upside down, so that any failure would be good' };
  }
  const probe = draftProbe(type, layered({ upside_down: false }, monitor), note);
  return 'why' in probe ? probe : { ...probe, extras: [EXPECT_DOWN] };
}

const TCP = 'a monitor of type tcp can check its port';
const GAME =
  "most games answer on UDP, so write a monitor of type udp with the game's query as `udp.sendHex`. Steam's is ffffffff54536f7572636520456e67696e6520517565727900";
const HEARTBEAT = 'have a cron job test it and ping a monitor of type heartbeat';

/** What comes closest, for types that we do not have. */
const INSTEAD: ReadonlyMap<string, string> = new Map([
  ['sqlserver', TCP],
  ['oracledb', TCP],
  ['kafka-producer', TCP],
  ['gamedig', GAME],
  ['steam', GAME],
  ['sip-options', 'a monitor of type udp can send an OPTIONS request as `udp.send`'],
  ['radius', 'a plugin can run radclient'],
  ['system-service', HEARTBEAT],
  ['pm2', HEARTBEAT],
  ['tailscale-ping', 'an agent in the tailnet can run a monitor of type icmp'],
  ['globalping', 'write a monitor of type http, icmp, tcp or dns, and choose its `regions`'],
  ['manual', 'list it in the `components` of a status page, and declare incidents there'],
]);

function reasonFor(type: string): string {
  const reason = `there is no check for ${type === '' ? 'a monitor without a type' : type}`;
  return INSTEAD.has(type) ? `${reason}; ${INSTEAD.get(type)}` : reason;
}

/** Kuma gives the page 80% of the interval, whatever the monitor's timeout. */
function realBrowser(monitor: Fields): Probed {
  const seconds = Math.min(300, numberOf(monitor['interval']) ?? 60);
  const stepTimeout = `${Math.round(seconds * 0.8)}s`;
  const probe = browserProbe([{ open: textOf(monitor['url']) ?? '' }], { stepTimeout });
  return 'why' in probe ? probe : { input: { ...probe.input, timeout: `${seconds}s` } };
}

function openPort(host: string, port: number | null, monitor: Fields, note: AddNote): Probed {
  const alert = textOf(monitor['expected_tls_alert']) ?? 'none';
  if (alert !== 'none') return { why: `it expects the TLS alert ${alert}` };
  // The certificate is checked only if expiry notifications are on.
  const { smtp_security: written, expiry_notification: isChecked } = monitor;
  const security = isTrue(isChecked) ? written : null;
  if (security === 'starttls') {
    note('its STARTTLS was left out: write a `tcp.script` that ends with `startTls`', 'assertion');
  }
  const tcp = security === 'secure' ? { implicitTls: true } : null;
  return { input: given({ type: 'tcp', host, port, tcp }) };
}

/** Kuma fails a second after the interval, and alerts after its retries. */
function push(monitor: Fields, note: AddNote): Probed {
  noteNewPingUrl(note);
  const period = numberOf(monitor['interval']) ?? 60;
  const grace = 1 + retryingOf(monitor);
  if (grace > 1)
    note('is down at the first ping with status=down: its retries apply only to silence');
  return { input: { type: 'heartbeat', heartbeat: { period: `${period}s`, grace: `${grace}s` } } };
}

function dns(host: string, port: number | null, monitor: Fields, note: AddNote): Probed {
  const recordType = textOf(monitor['dns_resolve_type']) ?? 'A';
  const [first, ...others] = (textOf(monitor['dns_resolve_server']) ?? '')
    .split(',')
    .map((server) => server.trim());
  if (others.length > 0) note(`queries only ${first ?? ''}: a monitor has one name server`);
  const address = first?.includes(':') === true ? `[${first}]` : first;
  const isUsual = port === null || port === 53;
  const server = isUsual ? first : `${address}:${port}`;
  const dns = { recordType, ...(first === undefined || first === '' ? {} : { server }) };
  const input = { type: 'dns', host, dns };
  return { input, assertions: translateDnsConditions(monitor, recordType, note) };
}

/** Kuma calls any method; we call the standard health service. */
function grpc(monitor: Fields, note: AddNote): Probed {
  const url = textOf(monitor['grpc_url']) ?? '';
  const address = /^(?:grpcs?:\/\/)?\[?([^\]/]+?)\]?:(\d+)$/.exec(url);
  if (address === null) return { why: 'its address has no host and port' };
  const isHealth =
    /(?:^|\.)Health$/.test(textOf(monitor['grpc_service_name']) ?? '') &&
    /^check$/i.test(textOf(monitor['grpc_method']) ?? '');
  const service = isHealth ? textOf(at(jsonOf(monitor['grpc_body']), ['service'])) : null;
  const keyword = textOf(monitor['keyword']) ?? '';
  if (!isHealth) {
    note(
      'asks the standard health service (grpc.health.v1.Health), and is down without it: its own call was left out',
      'assertion',
    );
  } else if (isTrue(monitor['invert_keyword']) || !keyword.includes('"SERVING')) {
    note(`is up only for SERVING, whatever its keyword ${keyword} matches`);
  }
  const block = orNull(given({ service, tls: isTrue(monitor['grpc_enable_tls']) ? null : false }));
  return {
    input: given({ type: 'grpc', host: address[1], port: Number(address[2]), grpc: block }),
  };
}

const SMTP_SECURITY: Readonly<Record<string, string>> = {
  secure: 'implicit',
  starttls: 'starttls',
};

function smtp(host: string, port: number | null, monitor: Fields, note: AddNote): Probed {
  const written = textOf(monitor['smtp_security']);
  if (written === null) {
    note(
      'does not use STARTTLS, as Kuma did where it was offered: write `smtp.security: starttls`',
    );
  }
  const security = SMTP_SECURITY[written ?? ''] ?? 'none';
  return { input: { type: 'smtp', host, port: port ?? 25, smtp: { security } } };
}

function websocket(monitor: Fields, note: AddNote): Probed {
  const subprotocols = textOf(monitor['ws_subprotocol'])?.replace(/\s/g, '').split(',') ?? null;
  const method = textOf(monitor['auth_method']);
  const hasAuth = method === 'basic' || method === 'bearer';
  if (method === 'oauth2-cc') {
    note('its authentication (oauth2-cc) was left out: only HTTP checks can ask for a token');
  }
  if (hasAuth) {
    const value =
      method === 'basic' ? '"Basic " and USER:PASSWORD in Base64' : '"Bearer " and the token';
    note(`logs in by its header authorization: set the variable to ${value}`, 'remark');
  }
  const authorization = hasAuth ? { secretRef: 'websocket.headers.authorization' } : null;
  const headers = {
    ...headersOf(layered({ body: null }, monitor), note, 'websocket'),
    ...given({ authorization }),
  };
  const codes = codesOf(monitor, '1000');
  if (!codes.includes('1000')) {
    note(`its close codes (${codes.join(', ')}) were left out: any successful connection passes`);
  }
  const block = given({
    headers: orNull(headers),
    subprotocols,
    // Without a client certificate, it never ignores TLS errors.
    tls: method === 'mtls' ? orNull(tlsOf(monitor, 'websocket')) : null,
  });
  const url = textOf(monitor['url']) ?? '';
  return { input: given({ type: 'websocket', url, websocket: orNull(block) }) };
}
