/** `postgres`, `mysql` and `redis`. */
import Type from 'typebox';
import { badField } from '../../parsing/bad-field.ts';
import { TextInput } from '../input.ts';
import { LOGIN_FIELDS, optionalText, serviceKind, TLS_FIELD } from './service-kind.ts';

const SQL_FIELDS = { ...LOGIN_FIELDS, query: Type.Optional(TextInput), ...TLS_FIELD };

export const POSTGRES = serviceKind('postgres', {
  label: 'PostgreSQL',
  hint: 'signs in and queries',
  example: 'postgres://monitor@db.example/orders',
  schemes: { postgres: 'optional', postgresql: 'optional' },
  port: () => 5432,
  parameters: ['options'],
  later: {
    takesSeveralHosts: true,
    parameters: {
      target_session_attrs: [
        'any',
        'read-write',
        'read-only',
        'primary',
        'standby',
        'prefer-standby',
      ],
      load_balance_hosts: ['disable', 'random'],
      gssencmode: ['disable', 'prefer'],
    },
  },
  fields: SQL_FIELDS,
  labels: { query: 'Query' },
});

export const MYSQL = serviceKind('mysql', {
  label: 'MySQL',
  hint: 'or MariaDB',
  example: 'mysql://monitor@db.example/shop',
  schemes: { mysql: 'optional', mariadb: 'optional' },
  port: () => 3306,
  triesToRead: true,
  later: { parameters: { allowpublickeyretrieval: ['true', 'false'] } },
  refine(service) {
    const { parameters, tls, isTlsOptional } = service;
    const isKeyless = parameters['allowpublickeyretrieval']?.toLowerCase() === 'false';
    if (!isKeyless || (tls !== null && !isTlsOptional)) return service;
    // Each check would break off its login, for which MySQL blocks the machine.
    throw badField(
      '/url',
      'allows a login with neither TLS nor the server’s key: write ssl-mode=REQUIRED, or allowPublicKeyRetrieval=true',
    );
  },
  fields: SQL_FIELDS,
  labels: { query: 'Query' },
});

export const REDIS = serviceKind('redis', {
  label: 'Redis',
  hint: 'or Valkey',
  example: 'redis://cache.example',
  schemes: { redis: 'off', rediss: 'verified', valkey: 'off', valkeys: 'verified' },
  port: () => 6379,
  triesToRead: true,
  fields: {
    ...LOGIN_FIELDS,
    key: optionalText('A key that must exist. Assertions see its value.'),
    ...TLS_FIELD,
  },
  labels: { key: 'Key' },
  // As redis-cli reads it.
  loneLogin: (block) => ('password' in block ? 'username' : 'password'),
  refine(service) {
    if (/^\d{0,9}$/.test(service.path)) return service;
    throw badField('/url', 'must end with the number of a database, such as /0, or with the host');
  },
});
