/**
 * `vendor`: what somebody else's status page reports.
 *
 * Released verifiers call an unknown type invalid, so it is signed as a plugin that agents have built in. Their rules
 * for plugins are the ones that it needs: a warning is degraded.
 */
import Type from 'typebox';
import { badField, missing, refuseFields } from '../parsing/bad-field.ts';
import { writtenText } from '../parsing/text.ts';
import type { TargetInput } from './input.ts';
import { checkKind } from './kind.ts';
import { PluginCheck, VENDOR_PLUGIN } from './plugin.ts';

const MAX_COMPONENTS = 30;

const ComponentsInput = Type.Array(writtenText(Type.String({ minLength: 1, maxLength: 200 })), {
  maxItems: MAX_COMPONENTS,
  uniqueItems: true,
  description:
    'Components or groups, as the status page names them; `Europe / API` for one in a group. ' +
    'Default: the overall status of the page.',
});

export interface VendorPage {
  readonly url: string;
  /** Empty for the page's overall status. */
  readonly components: readonly string[];
}

export function readVendorPage({ plugin: { arguments: given } }: PluginCheck): VendorPage {
  const { url } = given;
  const components = Array.from({ length: MAX_COMPONENTS }, (_, i) => given[`component${i + 1}`]);
  return {
    url: typeof url === 'string' ? url : '',
    components: components.filter((name) => typeof name === 'string'),
  };
}

/** Without the query and the fragment, which no feed takes and evidence would publish. */
function completeUrl(input: TargetInput): string {
  refuseFields(input, ['host', 'port'], 'is not used by vendor: give `url`');
  const example = 'the address of a status page, such as https://status.example.com';
  if (input.url === undefined) throw missing('/url', `is required: ${example}`);
  const [, scheme, host, path] = /^(https?):\/\/([^/?#\s]+)([^?#]*)/i.exec(input.url.trim()) ?? [];
  if (scheme === undefined || host === undefined) throw badField('/url', `must be ${example}`);
  if (host.includes('@')) throw badField('/url', 'has a login: only public pages can be read');
  return `${scheme.toLowerCase()}://${host}${path}`;
}

export const VENDOR = checkKind('vendor', {
  label: 'Vendor',
  hint: 'their status page',
  since: '0.5.0',
  target: { field: 'url' },
  schemes: [],
  input: { components: ComponentsInput },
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
    vendor: undefined,
  },
  complete: ({ components = [], ...target }, { common }) => ({
    type: 'plugin' as const,
    ...common,
    plugin: {
      name: VENDOR_PLUGIN,
      arguments: {
        url: completeUrl(target),
        ...Object.fromEntries(components.map((name, i) => [`component${i + 1}`, name])),
      },
    },
  }),
  written(check) {
    const { url, components } = readVendorPage(check);
    return { url, ...(components.length > 0 && { components }) };
  },
  describeTarget(check) {
    const { url, components } = readVendorPage(check);
    return `status ${components.length === 0 ? '' : `of ${components.join(', ')} `}at ${url}`;
  },
  embeddedIn: (check) => [{ pointer: '/url', url: readVendorPage(check).url }],
});
