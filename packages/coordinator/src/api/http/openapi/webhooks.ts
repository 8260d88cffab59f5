/** The requests that the server sends, as the `webhooks` of the OpenAPI document. */
import { SubscriberMessage, WebhookMessage } from '@trustmonitor/protocol';
import { exampleOf } from './example-of.ts';

const describeHeader = (name: string, required: boolean, description: string) => ({
  name,
  in: 'header',
  required,
  description,
  schema: { type: 'string' },
});

const STANDARD_HEADERS = [
  describeHeader('webhook-id', true, 'The same in every attempt to send one message.'),
  describeHeader('webhook-timestamp', true, 'The time of the attempt, in Unix seconds.'),
  describeHeader(
    'webhook-signature',
    false,
    'One signature for each secret of the channel, as in Standard Webhooks.',
  ),
];

const describeWebhook = (schema: object, operation: object) => ({
  post: {
    ...operation,
    tags: ['webhooks'],
    'x-audience': 'core',
    security: [],
    requestBody: {
      required: true,
      content: { 'application/json': { schema, example: exampleOf(schema) } },
    },
    responses: { '2XX': { description: 'Received' }, '4XX': { description: 'Refused' } },
  },
});

export const listWebhooks = () => ({
  notification: describeWebhook(WebhookMessage, {
    operationId: 'receiveNotification',
    summary: 'Receive a notification of a webhook channel',
    description:
      'Notifications that are due together arrive as one `alerts.grouped`. Ignore types and fields that you do not know.',
    parameters: STANDARD_HEADERS,
  }),
  subscription: describeWebhook(SubscriberMessage, {
    operationId: 'receiveStatusUpdate',
    summary: 'Receive an update of a status page, as its subscriber',
  }),
});
