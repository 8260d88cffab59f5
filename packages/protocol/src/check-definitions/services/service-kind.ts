/** What the types share whose target is a connection string. */
import Type, { type TObject, type TProperties } from 'typebox';
import { badField, missing, refuseFields } from '../../parsing/bad-field.ts';
import { Strict } from '../../schema.ts';
import { isObject, mapValues, pickBy } from '../../values/objects.ts';
import {
  builtInPlugin,
  decodeAs,
  encodeCheck,
  locateArguments,
  type ServiceCheck,
  type ServiceSettings,
  type ServiceType,
} from '../codec/index.ts';
import type { TlsSettings } from '../common.ts';
import { completeTls, TextInput, TlsInput, type SecretCollector } from '../input.ts';
import {
  checkKind,
  PROBE_SUBJECTS,
  TLS_SUBJECTS,
  type CheckDescription,
  type CheckFacts,
  type Subject,
} from '../kind.ts';
import { PluginCheck } from '../plugin.ts';
import type { Service } from '../service.ts';
import { given, withoutNull, type Fields } from '../written-fields.ts';
import { parseAddress, publicAddress, schemeOf, splitLogin, type Login } from './address.ts';
import { toEarlierAddress, type LaterRules } from './earlier-address.ts';
import { refuseUnknownParameters, tlsModeIn, type TlsMode } from './parameters.ts';

export const optionalText = (description: string, maxLength = 1_024) =>
  Type.Optional(Type.String({ minLength: 1, maxLength, description }));

export const LOGIN_FIELDS = {
  username: optionalText('Instead of the user in `url`.', 256),
  password: Type.Optional(TextInput),
};
export const TLS_FIELD = { tls: Type.Optional(TlsInput) };

const VALUE_SUBJECTS: readonly Subject[] = ['body', 'json', 'jsonSchema', 'size'];
const SECRET_FIELD = /^(?:password|privacyPassword|community)$/;
const SENT_FIELD = /^(?:query|command)$/;

type Description<F extends TProperties> = CheckDescription<F, typeof PluginCheck>;

interface ServiceRules<F extends TProperties> extends Pick<
  CheckFacts,
  'label' | 'hint' | 'reachesBy' | 'triesToRead'
> {
  readonly example: string;
  /** Each scheme with what it says about TLS. The first is the usual one. */
  readonly schemes: Readonly<Record<string, TlsMode>>;
  /** The port of an address without one. */
  port(isSecure: boolean, scheme: string): number;
  readonly fields: F;
  /** The fields that the editor shows after the login, with their labels. */
  readonly labels?: Readonly<Record<string, string>>;
  /** The title under which it folds all but the first two fields. */
  readonly foldTitle?: string;
  /** The parameters that it reads, besides those about TLS. */
  readonly parameters?: readonly string[];
  readonly takesSeveralHosts?: boolean;
  readonly later?: LaterRules;
  /** The field for `text` in `scheme://text@host`, if that is not the user. */
  loneLogin?(block: Fields): string;
  /** Applies the type's own rules to what was read. Throws for a mistake. */
  refine?(service: Service): Service;
  /** Checks the written block, whose secrets are still readable. */
  validate?(block: Fields): void;
  readonly program?: Description<F>['program'];
}

type Rules = Omit<ServiceRules<TProperties>, 'program'>;

export function serviceKind<const T extends ServiceType, F extends TProperties>(
  type: T,
  rules: ServiceRules<F>,
): Description<Record<T, TObject<F>>> & { readonly type: T } {
  const { label, hint, reachesBy, example, fields, program } = rules;
  const takesTls = 'tls' in fields;
  const judged = [...VALUE_SUBJECTS, ...(takesTls ? TLS_SUBJECTS : [])];
  const decode = (definition: PluginCheck) => decodeAs<ServiceType>(type, definition);
  const serviceOf = (definition: PluginCheck) =>
    readService(type, rules, decode(definition).service);
  return checkKind(type, {
    label,
    hint,
    since: '0.7.0',
    signedAs: builtInPlugin(type),
    target: { field: 'url', example },
    editor: editorOf(type, rules),
    schemes: Object.keys(rules.schemes),
    input: { [type]: Strict(fields) } as Record<T, TObject<F>>,
    definition: PluginCheck,
    subjects: [...PROBE_SUBJECTS, ...judged],
    uninherited: judged,
    uses: ['ipFamily'],
    ...(reachesBy !== undefined && { reachesBy }),
    triesToRead: rules.triesToRead ?? false,
    ...(program !== undefined && { program }),
    complete(input, { common, secrets, ipFamily }) {
      const family = ipFamily === 'any' ? {} : { ipFamily };
      const service = { ...completeFields(type, rules, input, secrets), ...family };
      const fallback = findFallback(rules, service);
      const definition = encodeCheck<ServiceCheck>({ type, ...common, service, fallback });
      // Reading it finds the mistakes in the address.
      serviceOf(definition);
      return definition;
    },
    written(definition) {
      const { url, ipFamily, ...block } = decode(definition).service;
      return given({ url, ipFamily, [type]: Object.keys(block).length > 0 ? block : null });
    },
    writtenAt: locateArguments(type),
    describeTarget: (definition) => publicAddress(decode(definition).service.url),
    embeddedIn: (definition) => [{ pointer: `/${type}/tls`, tls: serviceOf(definition).tls }],
    serviceOf,
  });
}

/** The settings without what release 0.7.0 would refuse. */
const findFallback = ({ example, later }: Rules, service: ServiceSettings): ServiceSettings => ({
  ...pickBy(service, (_value, name) => later?.fields?.includes(name) !== true),
  url: toEarlierAddress(service.url, example, later),
});

function editorOf(type: string, rules: Rules): NonNullable<CheckFacts['editor']> {
  const { fields, labels, foldTitle: title = 'Value to check' } = rules;
  const hasOwnLabels = labels !== undefined && 'username' in labels;
  const login =
    'username' in fields && !hasOwnLabels ? { username: 'User', password: 'Password' } : {};
  const places = Object.entries({ ...login, ...labels } as Record<string, string>).map(
    ([name, words]) => [`/${type}/${name}`, words] as const,
  );
  const note = 'These apply if the address asks for TLS. Changing one also turns TLS on.';
  return {
    fields: Object.fromEntries(places.slice(0, 2)),
    ...(places.length > 2 && { folded: { title, fields: Object.fromEntries(places.slice(2)) } }),
    secrets: Object.keys(fields).flatMap((name) =>
      SECRET_FIELD.test(name) ? `/${type}/${name}` : [],
    ),
    ...('tls' in fields && { tls: { at: `/${type}/tls`, note } }),
  };
}

/** The address without its login, and the block with references in place of its secrets. */
function completeFields(
  type: string,
  rules: Rules,
  input: Fields,
  secrets: SecretCollector,
): ServiceSettings {
  const example = `an address such as ${rules.example}`;
  refuseFields(input, ['host', 'port'], `is not used by ${type}: give \`url\`, ${example}`);
  const written = input['url'];
  if (typeof written !== 'string') throw missing('/url', `is required: ${example}`);
  if (!Object.hasOwn(rules.schemes, schemeOf(written) ?? '')) {
    throw badField('/url', `must be ${example}`);
  }
  const { url, login } = splitLogin(written);
  const { tls, ...block } = withLogin(type, rules, given((input[type] ?? {}) as Fields), login);
  rules.validate?.(block);
  const signed = mapValues(block, (value, name) => {
    const place = `${type}.${name}`;
    if (SECRET_FIELD.test(name)) return secrets.conceal(value as TextInput, place);
    if (SENT_FIELD.test(name)) return secrets.publish(value as TextInput, place);
    return typeof value === 'number' ? String(value) : value;
  });
  if (tls === undefined) return { url, ...signed };
  const settings = completeTls(tls as TlsInput, type, secrets);
  // Beside `sslmode=require`, a block that only gives a client certificate must not start to verify.
  const { verify = settings.ca !== null || !isUnverified(url, rules) } = tls as TlsInput;
  return { url, ...signed, tls: withoutNull({ ...settings, verify }) };
}

const isUnverified = (url: string, { example }: Rules): boolean =>
  tlsModeIn(parseAddress(url, example).parameters) === 'unverified';

function withLogin(type: string, rules: Rules, block: Fields, login: Login): Fields {
  const { username, password } = login;
  const lone = password === undefined ? rules.loneLogin?.(block) : undefined;
  const found = given({ password, [lone ?? 'username']: username });
  const merged = { ...block };
  for (const [name, value] of Object.entries(found)) {
    if (!(name in rules.fields)) throw badField('/url', `has a login, which ${type} does not take`);
    if (value === '') continue;
    const other = block[name];
    // A password that is pasted into the address replaces the stored one.
    const isStored = isObject(other) && 'secretRef' in other;
    if (other !== undefined && other !== value && !isStored) {
      throw badField(`/${type}/${name}`, 'is also in `url`: keep one of them');
    }
    merged[name] = value;
  }
  if (merged['password'] === '') delete merged['password'];
  return merged;
}

function readService(type: string, rules: Rules, settings: ServiceSettings): Service {
  const { url, username = null, password = null, tls, ipFamily = 'any', ...options } = settings;
  const { scheme, hosts, path, parameters } = parseAddress(url, rules.example);
  requireParameters(type, rules, parameters);
  if (hosts.length > 1 && (rules.takesSeveralHosts ?? rules.later?.takesSeveralHosts) !== true) {
    throw badField('/url', 'has several hosts: write a monitor for each');
  }
  const asked = tlsModeIn(parameters);
  if (asked === 'off' && tls !== undefined) {
    throw badField(`/${type}/tls`, 'is not used, because `url` turns TLS off: keep one of them');
  }
  const usual = asked ?? rules.schemes[scheme] ?? 'off';
  // There is no channel to bind without TLS.
  const needsTls = usual === 'optional' && parameters['channel_binding'] === 'require';
  const least = needsTls ? 'unverified' : usual;
  const mode = tls === undefined && least !== 'chain' ? least : 'verified';
  const usualPort = rules.port(mode !== 'off', scheme);
  const service: Service = {
    scheme,
    endpoints: hosts.map(({ host, port }) => ({ host, port: port ?? usualPort })),
    path,
    parameters,
    username,
    password,
    tls: mode === 'off' ? null : { ...USUAL_TLS, verify: mode === 'verified', ...tls },
    isTlsOptional: mode === 'optional',
    // Anybody can get a certificate from a public authority for some name.
    acceptsAnyName: asked === 'chain' && Boolean(tls?.ca),
    ipFamily,
    options: options as Service['options'],
  };
  if (service.isTlsOptional && rules.schemes[scheme] !== 'optional') {
    throw badField('/url', `makes TLS optional, which ${type} cannot negotiate: write tls=true`);
  }
  return rules.refine?.(service) ?? service;
}

function requireParameters(type: string, rules: Rules, parameters: Service['parameters']): void {
  const choices = rules.later?.parameters ?? {};
  const own = [...(rules.parameters ?? []), ...Object.keys(choices)];
  refuseUnknownParameters(type, parameters, own, 'tls' in rules.fields);
  for (const [name, values] of Object.entries(choices)) {
    const value = parameters[name]?.toLowerCase();
    if (value === undefined || values.includes(value)) continue;
    throw badField('/url', `must have ${name} as one of ${values.join(', ')}`);
  }
}

export const USUAL_TLS: TlsSettings = { verify: true, serverName: null, ca: null, client: null };

/** For a field that the path of the address may give instead. */
export function withPathAs(name: string, type: string, service: Service): Service {
  const { path, options } = service;
  if (path === '') return service;
  if (name in options) throw badField(`/${type}/${name}`, 'is also in `url`: keep one of them');
  return { ...service, path: '', options: { ...options, [name]: path } };
}
