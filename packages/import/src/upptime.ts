/** Upptime's `.upptimerc.yml`. Follows src/update.ts of upptime/uptime-monitor. */
import {
  ACCEPT_ANY,
  limitTimeout,
  settle,
  type Draft,
  type Imported,
  type Probed,
  type SourceText,
} from './draft.ts';
import { refused } from './json-source.ts';
import { noteRecipients, notesAt, skip, type AddNote, type Note } from './notes.ts';
import { quoted } from './quoted.ts';
import { readFields, type Guide } from './read-fields.ts';
import { asIfSet, numberOrReference, secretIfReference } from './references.ts';
import {
  at,
  fieldsOf,
  given,
  isTrue,
  listOf,
  mapTexts,
  numberOf,
  orNull,
  textOf,
  type Fields,
} from './values.ts';
import { itemsAt, readYaml } from './yaml-source.ts';

const configGuide = (templates: string): Guide => ({
  harmless: {
    'is read item by item': 'sites',
    'configures the repository and its workflows': `owner repo PAT delay runner secrets skip* commit*
      *HtmlComment i18n workflowSchedule customStatusWebsitePackage user-agent`,
    'holds anchors, which are read where they are used': templates,
  },
  instead: {
    'create a status page': 'status-website',
    'write `channels`': 'notifications assignees',
  },
});

export const SITE: Guide = {
  defaults: { type: 'local', maxRetries: 3, connectTimeout: 30, method: 'GET' },
  off: 'ipv4 ipv6 __dangerous__*',
  numbers: 'maxResponseTime maxRedirects requestTimeout',
  harmless: { "changes only Upptime's page and log": 'icon verbose' },
  instead: {
    'name your own `regions`': 'type location',
    'write `alerts`': 'assignees',
    'write `retries`': 'maxRetries',
    '`timeout` covers the whole check': 'connectTimeout',
    'write the port in the URL': 'port',
  },
};

/** Upptime tries three times, 2 and 10 seconds apart, and recovers at once. */
const DEFAULTS = { confirm: { rounds: 3, after: '12s' }, recover: { rounds: 1 } };

/** Throws `input.malformed`. */
export function importUpptime(files: readonly SourceText[]): Imported {
  const notes: Note[] = [];
  const sources = files.flatMap((file) => readYaml(file));
  const drafts = sources.flatMap((read) => {
    const source = { ...read, value: mapTexts(read.value, withReferences) };
    const note = notesAt(notes, source.placeOf([]));
    const interval = readFields(
      fieldsOf(source.value),
      configGuide(source.templates),
      note,
      (config) => intervalOf(config, note),
    );
    return itemsAt(source, 'sites', notes).flatMap(({ fields, where }) => {
      const own = notesAt(notes, where);
      return readFields(fields, SITE, own, (site) => draftSite(site, where, interval, own));
    });
  });
  if (sources.every(({ value }) => at(value, ['sites']) === undefined)) {
    const hint = 'pass .upptimerc.yml of the repository';
    throw refused(files.map(({ file }) => file).join(', '), 'has no sites', hint);
  }
  noteRecipients(notesAt(notes, "notifications in the repository's secrets"), false);
  return settle(drafts, notes, { judgesAnyStatus: true, defaults: DEFAULTS }, asIfSet);
}

/** `$NAME` is a secret of the repository; those are in upper case. `${` is plain text. */
const withReferences = (text: string): string =>
  text.replace(/\$\{|\$([A-Z_][A-Z0-9_]*)/g, (_, name?: string) => {
    if (name === undefined) return '$${';
    return name.startsWith('DYNAMIC_') ? `\${${name}:-1}` : `\${${name}}`;
  });

/** In seconds, from the schedule of its workflow. */
function intervalOf(config: Fields, note: AddNote): number {
  const cron = textOf(at(config, ['workflowSchedule', 'uptime']))?.trim() ?? '*/5 * * * *';
  const minutes = /^\*(?:\/(\d+))? \* \* \* \*$/.exec(cron);
  const hours = /^\d+ \*(?:\/(\d+))? \* \* \*$/.exec(cron);
  if (minutes !== null) return Number(minutes[1] ?? 1) * 60;
  if (hours !== null) return Number(hours[1] ?? 1) * 3_600;
  note(`workflowSchedule.uptime "${cron}" is not an interval: using 5m`);
  return 300;
}

function draftSite(site: Fields, where: string, interval: number, note: AddNote): Draft[] {
  const probe = probeOf(site, note);
  if ('why' in probe) return skip(probe.why, note);
  const slowMs = numberOf(site['maxResponseTime']);
  const timeout = limitTimeout(numberOf(site['requestTimeout']) || 60, interval, note);
  const slug = textOf(site['slug']);
  const input = {
    ...given({ id: slug !== null && /^[a-z0-9]+(?:-[a-z0-9]+)*$/.test(slug) ? slug : null }),
    name: textOf(site['name']) ?? textOf(site['url']) ?? '',
    labels: Object.fromEntries(listOf(site['tags']).map((tag) => [String(tag), ''])),
    interval,
    timeout,
    ...probe.input,
  };
  const otherwise = 'maxResponseTime was left out: write `degradedAfter`';
  const slow = slowMs === null ? [] : [{ set: { degradedAfter: `${slowMs}ms` }, otherwise }];
  return [{ ...probe, where, input, extras: [...slow, ...(probe.extras ?? [])] }];
}

function probeOf(site: Fields, note: AddNote): Probed {
  const url = textOf(site['url'])?.trim() ?? '';
  const host = url.replace(/^[a-z]+:\/\//i, '').replace(/\/.*$/s, '');
  const ipFamily = ['ipv6', 'ipv4'].find((family) => isTrue(site[family])) ?? null;
  if (url.includes('${DYNAMIC_')) note('sends 1 for its random values');
  switch (textOf(site['check'])) {
    case 'tcp-ping': {
      // Globalping sends ICMP.
      if (site['port'] === undefined) return { input: given({ type: 'icmp', host, ipFamily }) };
      const port = numberOrReference(site['port']);
      return { input: given({ type: 'tcp', host, port, ipFamily: ipFamily ?? 'ipv4' }) };
    }
    case 'ws': {
      const websocket = orNull(given({ send: textOf(site['body']) }));
      return { input: given({ type: 'websocket', url, websocket, ipFamily }) };
    }
    case 'ssl': {
      const input = given({ type: 'tls', host, port: numberOrReference(site['port']), ipFamily });
      return { input, assertions: [{ text: 'cert.daysLeft >= 7', source: 'check: ssl' }] };
    }
    default:
      // Like curl, and like Upptime for any other word.
      return http(/^(?:https?:\/\/|\$\{)/i.test(url) ? url : `http://${url}`, site, ipFamily, note);
  }
}

function http(url: string, site: Fields, ipFamily: string | null, note: AddNote): Probed {
  const method = textOf(site['method'])?.toUpperCase() ?? 'GET';
  const redirects = numberOf(site['maxRedirects']) ?? 3;
  const body = textOf(site['body']);
  const insecure = ['insecure', 'disable_verify_peer', 'disable_verify_host'].filter((name) =>
    isTrue(site[`__dangerous__${name}`]),
  );
  const usual = body === null ? {} : { 'content-type': 'application/x-www-form-urlencoded' };
  const block = given({
    method: method === 'GET' ? null : method,
    headers: { ...ACCEPT_ANY, ...usual, ...headersOf(site, note) },
    body,
    ...(redirects === 0 ? { followRedirects: false } : { maxRedirects: Math.min(20, redirects) }),
    tls: insecure.length === 0 ? null : { verify: false },
  });
  const codes = listOf(site['expectedStatusCodes']).join(', ') || '2xx, 3xx';
  const about = (name: string, op: string) => {
    const text = textOf(site[`__dangerous__body_${name}`]);
    return text === null ? [] : [`body ${op} ${quoted(text)}`];
  };
  const down = [...about('down', 'not contains'), ...about('down_if_text_missing', 'contains')];
  const warn = [
    ...about('degraded', 'not contains'),
    ...about('degraded_if_text_missing', 'contains'),
  ];
  const otherwise = 'its texts for a degraded site were left out: write `warn`';
  return {
    input: given({ url, ipFamily, http: block }),
    assertions: [`status in ${codes}`, ...down].map((text) => ({ text, source: text })),
    extras: warn.length === 0 ? [] : [{ set: { warn }, otherwise }],
  };
}

function headersOf(site: Fields, note: AddNote): Fields {
  const pairs = listOf(site['headers']).flatMap((line, i): [string, unknown][] => {
    const [, name, value = ''] = /^([^:\s]+)\s*:\s*(.*)$/s.exec(textOf(line) ?? '') ?? [];
    if (name !== undefined) return [[name.toLowerCase(), secretIfReference(value)]];
    note(`headers[${i}] was left out: write it in quotes, as "Name: value"`);
    return [];
  });
  return Object.fromEntries(pairs);
}
