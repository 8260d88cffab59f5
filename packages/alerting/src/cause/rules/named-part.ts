/** The response names the failing component: `{"db": "timeout"}`. */
import { majorityRule } from '../rule.ts';
import { findingOf, nameSpeaker } from '../scene.ts';

export const blameNamedPart = majorityRule((scene, witness) => {
  const finding = findingOf(scene, witness, 'http_says');
  if (finding === null) return undefined;
  const { path = [], fields = [] } = finding.values;
  const named = fields.flatMap((field) => {
    const part = partNamed(field.slice(0, field.indexOf(': ')));
    return part === null ? [] : [{ part, field }];
  });
  const [first] = named;
  if (first === undefined) return null;
  const parts = new Set(named.map(({ part }) => part));
  const words = named.slice(0, 2).map(({ field }) => `"${field}"`);
  return {
    key: parts.size === 1 ? first.part : 'several parts of the service',
    text: `${nameSpeaker(path)} says ${words.join(' and ')}`,
  };
}, true);

/** The components of a service, as health endpoints and error pages name them. */
const PARTS: readonly (readonly [part: string, names: RegExp])[] = [
  [
    'the database',
    /^(?:db|database|datasource|jdbc|sql|pg|postgres|postgresql|npgsql|mysql|mariadb|mssql|sqlserver|oracle|mongo|mongodb|cassandra|cockroachdb|dynamodb|sqlite)$/,
  ],
  ['the cache', /^(?:cache|redis|valkey|memcached|memcache)$/],
  ['the message queue', /^(?:queue|mq|kafka|rabbit|rabbitmq|amqp|nats|sqs|activemq|broker|jms)$/],
  ['the search index', /^(?:search|elasticsearch|elastic|opensearch|solr)$/],
  ['the disk', /^(?:disk|diskspace|disks|filesystem)$/],
  ['the mail server', /^(?:mail|smtp|email)$/],
];

/** Generic field names that identify no component. */
const NAMELESS =
  /^(?:error|errors|message|msg|detail|reason|description|output|title|exception|cause|status|state|health|ok|up|healthy|success|ready|alive|available|code|type)$/i;

/** `primaryDb` and `db.pool` are the database; unknown names are kept. */
function partNamed(field: string): string | null {
  const words = field
    .replaceAll(/([a-z0-9])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .split(/[^a-z0-9]+/)
    .filter((word) => word !== '');
  const joined = words.join('');
  const known = PARTS.find(
    ([, names]) => names.test(joined) || words.some((word) => names.test(word)),
  );
  if (known !== undefined) return known[0];
  const isNamed = field.split('.').some((part) => !NAMELESS.test(part));
  return isNamed ? `"${field}"` : null;
}
