/** Imports request collections as runnable journeys. */
import { fieldsOf } from '../../src/values.ts';
import { expect, test } from 'vitest';
import {
  importHar,
  importHttpFile,
  importOpenApi,
  importPostman,
  type Imported,
} from '../../src/index.ts';

const of = (text: string | object, file: string) => [
  { file, text: typeof text === 'string' ? text : JSON.stringify(text) },
];

const notesOf = ({ notes }: Imported) =>
  notes.map(({ where, what }) => `${where}: ${what}`).join('\n');

const stepsOf = ({ monitors }: Imported, at = 0) => monitors[at]?.steps ?? [];

test('Postman: a folder is a journey, with the login of another folder first', () => {
  const login = {
    name: 'Log in',
    event: [
      {
        listen: 'test',
        script: {
          exec: [
            'var body = pm.response.json();',
            'pm.environment.set("token", body.access_token);',
            'pm.test("ok", function () {',
            '  pm.response.to.have.status(200);',
            '});',
            'console.log("planted");',
          ],
        },
      },
    ],
    request: {
      method: 'POST',
      url: { raw: '{{base}}/login' },
      header: [{ key: 'X-Off', value: '1', disabled: true }],
      body: { mode: 'raw', raw: '{"user":"eve","password":"planted","n":{{n}}}' },
    },
  };
  const order = {
    name: 'Order',
    request: {
      method: 'POST',
      url: '{{base}}/orders/:shop?key=planted',
      header: [{ key: 'x-api-key', value: 'planted' }],
      body: { mode: 'urlencoded', urlencoded: [{ key: 'item', value: 'a ${b}' }] },
    },
  };
  const collection = {
    info: { name: 'Shop' },
    auth: { type: 'bearer', bearer: [{ key: 'token', value: '{{token}}' }] },
    variable: [{ key: 'base', value: 'https://{{host}}' }],
    item: [
      { name: 'Auth', auth: { type: 'noauth' }, item: [login] },
      { name: 'Orders', item: [order] },
    ],
  };
  const environment = { name: 'prod', values: [{ key: 'n', value: '7', enabled: true }] };
  const imported = importPostman([...of(collection, 'c.json'), ...of(environment, 'e.json')]);
  expect(imported.monitors.map(({ name, type }) => [name, type])).toEqual([
    ['Shop / Auth', 'journey'],
    ['Shop / Orders', 'journey'],
  ]);
  expect(stepsOf(imported, 1)).toEqual([
    {
      name: 'Log in',
      request: {
        url: 'https://${HOST}/login',
        json: { user: 'eve', password: { secret: '${SHOP_PASSWORD}' }, n: 7 },
      },
      assertions: ['status == 200'],
      save: { token: 'json($.access_token)' },
    },
    {
      name: 'Order',
      request: {
        url: 'https://${HOST}/orders/:shop?key=planted',
        headers: { 'x-api-key': { secret: '${SHOP_X_API_KEY}' } },
        auth: { bearer: '${token}' },
        form: { item: 'a $$${b}' },
      },
    },
  ]);
  expect(notesOf(imported)).toContain(
    'set these, or NAME_FILE: HOST, SHOP_PASSWORD, SHOP_X_API_KEY',
  );
});

test("HAR: keeps one site's pages and API calls, and saves values that are sent back", () => {
  const entry = (method: string, url: string, more: object = {}, answer: object = {}) => ({
    request: { method, url, headers: [{ name: 'Cookie', value: 'planted' }], ...more },
    response: { status: 200, content: { mimeType: 'application/json' }, ...answer },
  });
  const json = (text: object) => ({
    content: { mimeType: 'application/json', text: JSON.stringify(text) },
  });
  const token = 'eyJhbGciOiJIUzI1NiJ9';
  const log = {
    entries: [
      entry('GET', 'https://shop.example/logo.png', {}, { content: { mimeType: 'image/png' } }),
      entry(
        'POST',
        'https://api.shop.example/login',
        { postData: { mimeType: 'application/json', text: '{"user":"eve","password":"planted"}' } },
        json({ session: { token } }),
      ),
      entry('POST', 'https://stats.example/hit'),
      entry(
        'POST',
        'https://api.shop.example/orders',
        {},
        {
          status: 201,
          headers: [{ name: 'Location', value: '/orders/1042' }],
        },
      ),
      entry('GET', 'https://api.shop.example/orders/1042?v=10420', {
        headers: [{ name: 'Authorization', value: `Bearer ${token}` }],
      }),
    ],
  };
  const imported = importHar(of({ log }, 'visit.har'));
  expect(stepsOf(imported)).toEqual([
    {
      name: 'POST /login',
      request: {
        url: 'https://api.shop.example/login',
        json: { user: 'eve', password: { secret: '${VISIT_TO_API_SHOP_EXAMPLE_PASSWORD}' } },
      },
      assertions: ['status == 200'],
      save: { token: 'json($.session.token)' },
    },
    {
      name: 'POST /orders',
      request: { method: 'POST', url: 'https://api.shop.example/orders' },
      assertions: ['status == 201'],
      save: { id: 'header(location) matches "/orders/([^/?#]+)"' },
    },
    {
      name: 'GET /orders/1042',
      request: {
        url: 'https://api.shop.example/orders/${id}?v=10420',
        headers: { authorization: 'Bearer ${token}' },
      },
      assertions: ['status == 200'],
    },
  ]);
  expect(notesOf(imported)).toContain('visit.har: 2 requests other than pages');
});

test('.http: variables, names and scripts of both editors', () => {
  const text = `@host = https://shop.example
@token = {{login.response.body.$.access_token}}

### Sign in
# @name login
POST {{host}}/login HTTP/1.1
Content-Type: application/json

{ "user": "eve", "password": "{{password}}" }

> {%
client.global.set("user", response.body.user.id);
%}

### Orders
GET {{host}}/users/{{user}}/orders
  ?page=1
  &size=2
Authorization: Bearer {{token}}
Accept: application/json
###
# nothing here
`;
  const imported = importHttpFile(of(text, 'api/shop.http'));
  expect(imported.monitors).toMatchObject([{ id: 'shop', name: 'shop', type: 'journey' }]);
  expect(stepsOf(imported)).toEqual([
    {
      name: 'Sign in',
      request: {
        url: 'https://shop.example/login',
        json: { user: 'eve', password: { secret: '${PASSWORD}' } },
      },
      save: { user: 'json($.user.id)', login_access_token: 'json($.access_token)' },
    },
    {
      name: 'Orders',
      request: {
        url: 'https://shop.example/users/${user}/orders?page=1&size=2',
        headers: { authorization: 'Bearer ${login_access_token}', accept: 'application/json' },
      },
    },
  ]);
  expect(() => importHttpFile(of('# nothing', 'empty.http'))).toThrow('empty.http has no request');
});

test('OpenAPI: a disabled create-read-delete skeleton per tag', () => {
  const text = `openapi: 3.1.0
info: { title: Shop, version: '1' }
servers: [{ url: 'https://{region}.shop.example/v1', variables: { region: { default: eu } } }]
security: [{ login: [] }]
components:
  securitySchemes: { login: { type: http, scheme: bearer } }
  schemas:
    Order:
      type: object
      properties:
        id: { type: integer, readOnly: true }
        item: { type: string, example: teapot }
        quantity: { type: integer, minimum: 1, example: 2 }
paths:
  /orders/{orderId}:
    parameters: [{ name: orderId, in: path, required: true, schema: { type: integer } }]
    delete: { tags: [orders], responses: { '204': { description: gone } } }
    get: { tags: [orders], summary: Look, responses: { '200': { description: it } } }
  /orders:
    post:
      tags: [orders]
      operationId: order
      requestBody: { content: { application/json: { schema: { $ref: '#/components/schemas/Order' } } } }
      responses:
        '201':
          description: made
          content: { application/json: { schema: { $ref: '#/components/schemas/Order' } } }
`;
  const imported = importOpenApi(of(text, 'openapi.yaml'));
  expect(imported.monitors).toMatchObject([{ name: 'Shop: orders', enabled: false }]);
  const auth = { bearer: { secret: '${TOKEN}' } };
  const url = 'https://eu.shop.example/v1/orders';
  expect(stepsOf(imported)).toEqual([
    {
      name: 'order',
      request: { url, auth, json: { item: 'teapot', quantity: 2 } },
      assertions: ['status == 201'],
      save: { orderId: 'json($.id)' },
    },
    { name: 'Look', request: { url: `${url}/\${orderId}`, auth }, assertions: ['status == 200'] },
    {
      name: 'DELETE /orders/{orderId}',
      always: true,
      request: { method: 'DELETE', url: `${url}/\${orderId}`, auth },
      assertions: ['status == 204'],
    },
  ]);
  expect(
    fieldsOf(
      importOpenApi(
        of({ swagger: '2.0', host: 'a.example', paths: { '/x': { get: {} } } }, 's.json'),
      ).monitors[0],
    ),
  ).toMatchObject({
    steps: [{ request: { url: 'https://a.example/x' } }],
  });
});

test.each([
  ['Postman', importPostman],
  ['HAR', importHar],
  ['OpenAPI', importOpenApi],
])('%s: rejects a file of another format', (_name, read) => {
  expect(() => read(of('{"a":1}', 'other.json'))).toThrow(/^other\.json is not /);
});

test('.http: trims trailing spaces from variables', () => {
  const imported = importHttpFile(of('@host = https://a.example \n\nGET {{host}}/a \n', 'a.http'));
  expect(stepsOf(imported)).toMatchObject([{ request: { url: 'https://a.example/a' } }]);
});
