/** The type of a check. It needs no parser, so the console's first load and the scheduler can afford it. */
import { REST, type SpellingRow } from './spelling.ts';

/** Released verifiers call an unknown type invalid. So these are signed as plugins that agents have built in. */
const BUILT_IN_TYPES = [
  'vendor',
  'postgres',
  'mysql',
  'redis',
  'mongodb',
  'mqtt',
  'amqp',
  'snmp',
  'ntp',
  'docker',
] as const;
type BuiltInType = (typeof BUILT_IN_TYPES)[number];
export type ServiceType = Exclude<BuiltInType, 'vendor'>;

export const BUILT_IN_PREFIX = 'trustmonitor-';

export const builtInPlugin = (type: string): string => BUILT_IN_PREFIX + type;

/** The types that are signed as plugins, by the plugin's name. */
export const BUILT_IN_PLUGINS: ReadonlyMap<string, BuiltInType> = new Map(
  BUILT_IN_TYPES.map((type) => [builtInPlugin(type), type]),
);

export const isServiceType = (type: string): type is ServiceType =>
  type !== 'vendor' && BUILT_IN_PLUGINS.has(builtInPlugin(type));

/** Released verifiers accept the coordinator's vote only for a heartbeat. No job can have this period. */
export const COMPOSITE_PERIOD_MS = 0;

interface Signed {
  /** A monitor's input has only the name. */
  readonly plugin?: string | { readonly name: string };
  readonly heartbeat?: { readonly periodMs?: number };
}

/** The `type` of `decodeCheck`, without the cost of the rest. For a monitor's input, it is the written type. */
export function decodeType<T extends string | undefined>(definition: {
  readonly type: T;
}): T | BuiltInType | 'composite';
export function decodeType<T extends string>(input: {
  readonly type?: T | undefined;
}): T | BuiltInType | 'composite' | undefined;
export function decodeType(definition: { readonly type?: string | undefined }): string | undefined {
  const { plugin, heartbeat } = definition as Signed;
  if (heartbeat?.periodMs === COMPOSITE_PERIOD_MS) return 'composite';
  const builtIn = typeof plugin === 'object' ? BUILT_IN_PLUGINS.get(plugin.name) : undefined;
  return builtIn ?? definition.type;
}

/** For a metric's label or a message of agents, in which a release has put the signed type. */
export const readSignedType = <T extends string>({ type }: { readonly type: T }): T => type;

/** Whether its plugin has a name of ours, which includes the types of other releases. */
export function hasBuiltInName(definition: object): boolean {
  const { plugin } = definition as Signed;
  return typeof plugin === 'object' && plugin.name.startsWith(BUILT_IN_PREFIX);
}

export const TYPE_SPELLINGS: readonly SpellingRow[] = [
  { field: 'plugin.name', value: builtInPlugin(REST), means: ['type', REST] },
  { field: 'heartbeat.periodMs', value: `${COMPOSITE_PERIOD_MS}`, means: ['type', 'composite'] },
];
