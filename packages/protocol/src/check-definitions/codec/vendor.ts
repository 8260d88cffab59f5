/** A vendor is signed as a built-in plugin. The verifiers' rule for plugins is the one that it needs: a warning is degraded. */
import type { PluginCheck } from '../plugin.ts';
import { decodeAssertions, encodeAssertions, type DecodedCommon } from './assertions.ts';
import type { LayoutRow } from './spelling.ts';
import { builtInPlugin } from './types.ts';

/** A plugin has at most 32 arguments. The address takes one, and the regions share another. */
export const MAX_COMPONENTS = 30;

/** An empty list chooses everything. */
export interface VendorChoice {
  readonly components: readonly string[];
  readonly regions: readonly string[];
}

export interface VendorCheck extends DecodedCommon {
  type: 'vendor';
  vendor: VendorChoice & { readonly url: string };
}

const nameComponent = (index: number): string => `component${index + 1}`;

export function decodeVendor({ plugin, ...common }: PluginCheck): VendorCheck {
  const { url, regions } = plugin.arguments;
  const components = Array.from(
    { length: MAX_COMPONENTS },
    (_, i) => plugin.arguments[nameComponent(i)],
  );
  return {
    ...decodeAssertions(common),
    type: 'vendor',
    vendor: {
      url: typeof url === 'string' ? url : '',
      components: components.filter((name) => typeof name === 'string'),
      regions: typeof regions === 'string' ? regions.split(',') : [],
    },
  };
}

export const encodeVendor = ({ vendor, ...common }: VendorCheck): PluginCheck => ({
  ...encodeAssertions(common),
  type: 'plugin',
  plugin: {
    name: builtInPlugin('vendor'),
    arguments: {
      url: vendor.url,
      ...Object.fromEntries(vendor.components.map((name, i) => [nameComponent(i), name])),
      ...(vendor.regions.length > 0 && { regions: vendor.regions.join(',') }),
    },
  },
});

export const VENDOR_LAYOUTS: readonly LayoutRow[] = [
  {
    of: 'type: vendor',
    field: 'plugin.arguments',
    holds: `\`url\`, \`${nameComponent(0)}\` to \`${nameComponent(MAX_COMPONENTS - 1)}\`, and \`regions\`, which commas separate.`,
  },
];
