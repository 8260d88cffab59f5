/** `snmp` and `ntp`. */
import Type from 'typebox';
import { badField } from '../../parsing/bad-field.ts';
import { TextInput } from '../input.ts';
import type { Service } from '../service.ts';
import { LOGIN_FIELDS, optionalText, serviceKind, withPathAs } from './service-kind.ts';

const OID = /^\.?[0-2](?:\.\d{1,10}){1,127}$/;

/** Each version has its own way to sign in. */
function requireLoginOfVersion({ username, password, options }: Service): void {
  const { version = username === null ? '2c' : '3', community, privacyPassword } = options;
  if (version !== '3' && (username ?? password ?? privacyPassword) !== undefined) {
    throw badField('/snmp/version', 'must be 3 for a user and passwords; others take `community`');
  }
  if (version !== '3') return;
  if (username === null) throw badField('/snmp/username', 'is required by version 3');
  if (community !== undefined) {
    throw badField('/snmp/community', 'is not used by version 3, which takes `username`');
  }
  if (privacyPassword !== undefined && password === null) {
    throw badField('/snmp/password', 'is required with `privacyPassword`');
  }
}

export const SNMP = serviceKind('snmp', {
  label: 'SNMP',
  hint: 'network device',
  example: 'snmp://router.example',
  schemes: { snmp: 'off' },
  port: () => 161,
  reachesBy: 'udp',
  fields: {
    oid: optionalText('The object to read, in numbers. Default: the uptime, 1.3.6.1.2.1.1.3.0.'),
    // YAML reads 1 and 3 without quotes as numbers.
    version: Type.Optional(Type.Union([Type.Enum(['1', '2c', '3']), Type.Enum([1, 3])])),
    community: Type.Optional(TextInput),
    ...LOGIN_FIELDS,
    authProtocol: Type.Optional(Type.Enum(['md5', 'sha', 'sha224', 'sha256', 'sha384', 'sha512'])),
    privacyPassword: Type.Optional(TextInput),
    privacyProtocol: Type.Optional(Type.Enum(['aes', 'aes256b', 'aes256r'])),
  },
  foldTitle: 'SNMP version and user',
  labels: {
    oid: 'OID',
    community: 'Community (versions 1 and 2c)',
    version: 'Version',
    username: 'User (version 3)',
    password: 'Password (version 3)',
    authProtocol: 'Authentication',
    privacyPassword: 'Privacy password',
    privacyProtocol: 'Privacy',
  },
  loneLogin: ({ version, password }) =>
    version === 3 || version === '3' || password !== undefined ? 'username' : 'community',
  refine(read) {
    const service = withPathAs('oid', 'snmp', read);
    requireLoginOfVersion(service);
    const { oid } = service.options;
    if (typeof oid !== 'string' || OID.test(oid)) return service;
    throw badField(
      'oid' in read.options ? '/snmp/oid' : '/url',
      'must give the OID in numbers, such as 1.3.6.1.2.1.1.3.0: `snmptranslate -On` converts a name',
    );
  },
});

export const NTP = serviceKind('ntp', {
  label: 'NTP',
  hint: 'time server',
  example: 'ntp://time.example',
  schemes: { ntp: 'off' },
  port: () => 123,
  reachesBy: 'udp',
  fields: {},
  refine(service) {
    if (service.path === '') return service;
    throw badField('/url', 'has a path: write an address such as ntp://time.example');
  },
});
