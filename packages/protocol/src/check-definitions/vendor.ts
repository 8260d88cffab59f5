/** `vendor`: what somebody else's status page reports. */
import Type from 'typebox';
import { badField, missing, refuseFields } from '../parsing/bad-field.ts';
import { writtenText } from '../parsing/text.ts';
import { builtInPlugin, decodeAs, encodeCheck, MAX_COMPONENTS } from './codec/index.ts';
import type { TargetInput } from './input.ts';
import { checkKind } from './kind.ts';
import { looksSecret } from './looks-secret.ts';
import { PluginCheck } from './plugin.ts';

const ComponentsInput = Type.Array(writtenText(Type.String({ minLength: 1, maxLength: 200 })), {
  maxItems: MAX_COMPONENTS,
  uniqueItems: true,
  description:
    'Services, components or groups, as the status page names them; `Europe / API` for one in a group. ' +
    'Default: the overall status of the page.',
});

const RegionsInput = Type.Array(
  writtenText(
    Type.String({
      maxLength: 64,
      pattern: '^[^,\\x00-\\x1f\\x7f]+$',
      patternErrorMessage: 'must be the name of one region, such as us-east-1',
      examples: ['us-east-1'],
    }),
  ),
  {
    maxItems: 50,
    uniqueItems: true,
    description: 'The regions of AWS, Google Cloud, Azure or Heroku that count. Default: all.',
  },
);

const readPage = (definition: PluginCheck) => decodeAs('vendor', definition).vendor;

const FEED_PATH = /\b(?:rss|atom|xml|feed)\/?$/i;
const FEED_PARAMETER = /\b(?:rss2?|atom)\b/i;

/** Evidence publishes the address, so it keeps only a query that chooses an RSS or Atom feed, without secrets. */
function keepQuery(path: string, query: string): string {
  const kept = query.split('&').filter((parameter) => {
    const [name = '', value = ''] = parameter.split('=');
    return name !== '' && !name.startsWith('utm_') && !looksSecret(name, value);
  });
  const isFeed = FEED_PATH.test(path) || kept.some((parameter) => FEED_PARAMETER.test(parameter));
  return isFeed && kept.length > 0 ? `?${kept.join('&')}` : '';
}

function completeUrl(input: TargetInput): string {
  refuseFields(input, ['host', 'port'], 'is not used by vendor: give `url`');
  const example = 'the address of a status page, such as https://status.example.com';
  if (input.url === undefined) throw missing('/url', `is required: ${example}`);
  const [, scheme, host, path = '', query = ''] =
    /^(https?):\/\/([^/?#\s]+)([^?#]*)\??([^#]*)/i.exec(input.url.trim()) ?? [];
  if (scheme === undefined || host === undefined) throw badField('/url', `must be ${example}`);
  if (host.includes('@')) throw badField('/url', 'has a login: only public pages can be read');
  return `${scheme.toLowerCase()}://${host}${path}${keepQuery(path, query)}`;
}

export const VENDOR = checkKind('vendor', {
  label: 'Vendor',
  hint: 'their status page',
  since: '0.5.0',
  signedAs: builtInPlugin('vendor'),
  target: { field: 'url' },
  schemes: [],
  input: { components: ComponentsInput, vendorRegions: RegionsInput },
  definition: PluginCheck,
  subjects: [],
  uses: [],
  spacingMs: 60_000,
  // A round has one vote, so regions confirm each other in consecutive rounds. The page's speed is not the vendor's.
  fixed: {
    mode: 'rotate',
    quorum: 'any',
    partial: 'show',
    retries: 0,
    anomalies: 'off',
    degradedAfter: undefined,
    assertions: undefined,
    warn: undefined,
    values: undefined,
    vendor: undefined,
  },
  complete: ({ components = [], vendorRegions: regions = [], ...target }, { common }) =>
    encodeCheck({
      type: 'vendor',
      ...common,
      vendor: { url: completeUrl(target), components, regions },
    }),
  written(check) {
    const { url, components, regions } = readPage(check);
    return {
      url,
      ...(components.length > 0 && { components }),
      ...(regions.length > 0 && { vendorRegions: regions }),
    };
  },
  describeTarget(check) {
    const { url, components, regions } = readPage(check);
    const list = (word: string, names: readonly string[]) =>
      names.length === 0 ? '' : `${word} ${names.join(', ')} `;
    return `status ${list('of', components)}${list('in', regions)}at ${url}`;
  },
  embeddedIn: (check) => [{ pointer: '/url', url: readPage(check).url }],
});
