// The shop of the pictures: its services, its team, and what happens to it in a month.
import { hash } from 'node:crypto';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { freePort, makeAuthority, makeCertificate } from '@trustmonitor/testkit/targets';

/** `ms` is the time that a service itself takes to answer. */
export const SERVICES = [
  ['Shop', 'Home page', 'shop', '/', 35],
  ['Shop', 'Checkout', 'shop', '/checkout', 70],
  ['Shop', 'Cart', 'shop', '/cart', 45],
  ['Shop', 'Search', 'shop', '/search', 110],
  ['Shop', 'Accounts', 'shop', '/account', 55],
  ['APIs', 'Orders API', 'api', '/orders', 60],
  ['APIs', 'Payments API', 'api', '/payments', 140],
  ['APIs', 'Stock API', 'api', '/stock', 30],
  ['APIs', 'Shipping API', 'api', '/shipping', 95],
  ['Content', 'Blog', 'www', '/blog', 25],
  ['Content', 'Help centre', 'www', '/help', 40],
  ['Content', 'Images', 'www', '/images', 8],
].map(([group, name, host, path, ms]) => ({
  id: name.toLowerCase().replace(' ', '-'),
  group,
  name,
  // Every name under `localhost` is this machine (RFC 6761).
  host: `${host}.acme.localhost`,
  path,
  ms,
}));

const DISTANCE_MS = { 'eu-west': 15, 'us-east': 95, 'ap-south': 185 };

/** A service is slower from afar and by day. Its noise depends on the quarter of an hour, so every run has the same. */
export function planPhases(service, region, atMs) {
  const quarter = Math.floor((atMs % (7 * DAY_MS)) / (15 * MINUTE_MS));
  const noise = hash('sha256', `${service} ${region} ${quarter}`, 'buffer')[0] / 255;
  const load = 1 - 0.35 * Math.cos((2 * Math.PI * (quarter % 96)) / 96 - 0.8);
  const ownMs = SERVICES.find(({ id }) => id === service).ms * load * (0.9 + 0.2 * noise);
  const tripUs = Math.round((DISTANCE_MS[region] * 1_000) / 3);
  const phases = {
    resolveUs: 900,
    connectUs: tripUs,
    tlsUs: tripUs + 1_500,
    processingUs: tripUs + Math.round(ownMs * 1_000),
    transferUs: 200,
  };
  return { ...phases, totalUs: Object.values(phases).reduce((sum, us) => sum + us) };
}

/** The people of the manual's examples. */
export const PEOPLE = ['Ada', 'Ben', 'Cy'].map((name) => ({
  name,
  email: `${name.toLowerCase()}@acme.example`,
  password: 'only for these pictures',
}));

/** By how long before the month's end they begin. The last one is still going on. */
const OUTAGES = [
  ['search', 23 * DAY_MS + 5 * HOUR_MS, 9, 503, 'index is being rebuilt'],
  ['checkout', 17 * DAY_MS + 9 * HOUR_MS, 3, 502, 'upstream closed the connection'],
  ['payments-api', 8 * DAY_MS + 2 * HOUR_MS, 6, 504, 'card network did not answer'],
  ['checkout', 5 * HOUR_MS + 12 * MINUTE_MS, 19, 503, 'database pool exhausted', 'v2.14.0'],
  ['shipping-api', 7 * MINUTE_MS, 600, 503, 'carrier token has expired'],
];

/** Longer than any calendar month, so that the report has a whole one. */
const WATCHED_MS = 32 * DAY_MS;

/** What must stay the same when the month's data is opened again. It ends in the afternoon of a month's first day. */
export async function planShop(nowMs) {
  const earliest = new Date(nowMs + WATCHED_MS);
  const endMs = Date.UTC(earliest.getUTCFullYear(), earliest.getUTCMonth() + 1, 1, 14, 20);
  const authority = makeAuthority();
  const names = [...new Set(SERVICES.map(({ host }) => host))];
  const { key, certificate } = makeCertificate({
    commonName: names[0],
    names,
    issuer: authority,
    validForDays: 365,
  });
  // A port for each, because the checks of one server are spaced, and the month would take an hour.
  const services = {};
  for (const { id } of SERVICES) services[id] = await freePort();
  return {
    beginMs: endMs - WATCHED_MS,
    endMs,
    tls: { key, cert: certificate, ca: authority.certificate },
    ports: { api: await freePort(), mail: await freePort(), services },
    outages: OUTAGES.map(([id, beforeMs, minutes, status, error, release]) => ({
      id,
      fromMs: endMs - beforeMs,
      untilMs: endMs - beforeMs + minutes * MINUTE_MS,
      status,
      error,
      release,
    })),
  };
}

export const outageAt = ({ outages }, service, atMs) =>
  outages.find(({ id, fromMs, untilMs }) => id === service && fromMs <= atMs && atMs < untilMs);
