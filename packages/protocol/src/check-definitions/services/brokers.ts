/** `mqtt` and `amqp`. */
import Type from 'typebox';
import { badField } from '../../parsing/bad-field.ts';
import { LOGIN_FIELDS, optionalText, serviceKind, TLS_FIELD, withPathAs } from './service-kind.ts';

/** MQTT 3.1.1 section 4.7.1: a wildcard is a whole level, and `#` the last. */
const TOPIC_FILTER = /^(?:(?:\+|[^/+#]*)\/)*(?:\+|#|[^/+#]*)$/;

/** A short string of AMQP has 255 bytes. */
const fitsShortString = (text: string): boolean =>
  encodeURIComponent(text.replace(/\p{Surrogate}/gu, '\uFFFD')).replace(/%../g, '.').length < 256;

export const MQTT = serviceKind('mqtt', {
  label: 'MQTT',
  hint: 'broker or topic',
  example: 'mqtt://broker.example',
  schemes: { mqtt: 'off', mqtts: 'verified', 'mqtt+ws': 'off', 'mqtt+wss': 'verified' },
  port(isSecure, scheme) {
    if (scheme.includes('+ws')) return isSecure ? 443 : 80;
    return isSecure ? 8883 : 1883;
  },
  fields: {
    ...LOGIN_FIELDS,
    topic: optionalText('A retained or new message must arrive on it within the timeout.'),
    retained: Type.Optional(
      Type.Boolean({ description: '`false` ignores retained messages, so a new one must arrive.' }),
    ),
    ...TLS_FIELD,
  },
  labels: { topic: 'Topic' },
  later: { fields: ['retained'] },
  refine(read) {
    // The path of a WebSocket is its own.
    const service = read.scheme.includes('+ws') ? read : withPathAs('topic', 'mqtt', read);
    const { topic, retained } = service.options;
    if (retained === false && topic === undefined) {
      throw badField('/mqtt/retained', 'needs a `topic`, such as sensors/+/state');
    }
    if (typeof topic !== 'string' || TOPIC_FILTER.test(topic)) return service;
    throw badField(
      'topic' in read.options ? '/mqtt/topic' : '/url',
      'has a misplaced wildcard: + is a whole level, and # the last one, as in sensors/+/state/#',
    );
  },
});

export const AMQP = serviceKind('amqp', {
  label: 'AMQP',
  hint: 'RabbitMQ',
  example: 'amqp://monitor@broker.example/vhost',
  schemes: { amqp: 'off', amqps: 'verified' },
  port: (isSecure) => (isSecure ? 5671 : 5672),
  fields: {
    ...LOGIN_FIELDS,
    queue: optionalText('A queue that must exist. Assertions see its length.', 255),
    ...TLS_FIELD,
  },
  labels: { queue: 'Queue' },
  refine(service) {
    const { queue } = service.options;
    if (!fitsShortString(service.path)) throw badField('/url', 'has a virtual host over 255 bytes');
    if (typeof queue !== 'string' || fitsShortString(queue)) return service;
    throw badField('/amqp/queue', 'must be at most 255 bytes');
  },
});
