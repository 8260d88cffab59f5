import Type from 'typebox';
import { badField } from '../../parsing/bad-field.ts';
import { isObject } from '../../values/objects.ts';
import { TextInput } from '../input.ts';
import { LOGIN_FIELDS, serviceKind, TLS_FIELD } from './service-kind.ts';

/** MongoDB has no read-only sessions, so only these commands are sent. */
const READING_COMMANDS = [
  ...['ping', 'hello', 'isMaster', 'buildInfo', 'connectionStatus', 'serverStatus'],
  ...['replSetGetStatus', 'dbStats', 'collStats', 'listDatabases', 'listCollections'],
  ...['count', 'distinct', 'find', 'aggregate'],
];
const WRITING_STAGES = ['$out', '$merge'];
const MECHANISMS = ['DEFAULT', 'SCRAM-SHA-1', 'SCRAM-SHA-256', 'MONGODB-X509'];

function requireReading(text: string): void {
  const refuse = (detail: string) => badField('/mongodb/command', detail);
  const names: string[] = [];
  let command: unknown;
  try {
    command = JSON.parse(text, (name, value: unknown) => (names.push(name), value));
  } catch {
    command = null;
  }
  if (!isObject(command)) throw refuse('must be a JSON object, such as {"count": "orders"}');
  const first = Object.keys(command)[0]?.toLowerCase();
  if (!READING_COMMANDS.some((name) => name.toLowerCase() === first)) {
    throw refuse(`must begin with a command that only reads: ${READING_COMMANDS.join(', ')}`);
  }
  const stage = names.find((name) => WRITING_STAGES.includes(name));
  if (stage !== undefined) throw refuse(`has ${stage}, which writes: remove that stage`);
}

export const MONGODB = serviceKind('mongodb', {
  label: 'MongoDB',
  hint: 'server or replica set',
  example: 'mongodb://monitor@db.example/catalogue',
  schemes: { mongodb: 'off', 'mongodb+srv': 'verified' },
  port: () => 27_017,
  fields: { ...LOGIN_FIELDS, command: Type.Optional(TextInput), ...TLS_FIELD },
  labels: { command: 'Command (JSON)' },
  parameters: ['authsource', 'authmechanism', 'replicaset', 'directconnection', 'readpreference'],
  takesSeveralHosts: true,
  validate({ command }) {
    const text = isObject(command) ? command['secret'] : command;
    if (typeof text === 'string') requireReading(text);
  },
  refine(service) {
    const { scheme, endpoints, parameters } = service;
    if (!MECHANISMS.includes(parameters['authmechanism'] ?? 'DEFAULT')) {
      throw badField('/url', `must have authMechanism as one of ${MECHANISMS.join(', ')}`);
    }
    if (scheme === 'mongodb+srv' && endpoints.length > 1) {
      throw badField('/url', 'must have one host with mongodb+srv');
    }
    return service;
  },
});
