/**
 * Uptime Kuma's verdicts for these responses, one digit each: 1 for up. Computed by its own code
 * (`evaluateJsonQuery` in src/util.js) and its callers (server/model/monitor.js, with axios).
 */
import type { Answer } from './answers.ts';

export const KUMA_ANSWERS: readonly Answer[] = [
  [
    200,
    '{"status": "UP", "count": 3, "ok": true, "items": [{"left": 5}], "price": 4.5, "none": null, "text": "5"}',
  ],
  [
    200,
    '{\n  "status" : "DOWN",\n  "count": 10,\n  "ok": false,\n  "items": [],\n  "text": "abc"\n}',
  ],
  [503, '{"status":"UP"}'],
  [304, ''],
  [200, 'all systems UP'],
  [200, '"UP"'],
  [200, '{"page":"https:\\/\\/a.example\\/x","city":"K\\u00f6ln"}'],
];

type Case = readonly [type: string, settings: Readonly<Record<string, unknown>>, up: string];

export const KUMA_VERDICTS: readonly Case[] = [
  ['http', {}, '1100111'],
  ['http', { accepted_statuscodes: ['200-299', '304'] }, '1101111'],
  ['http', { accepted_statuscodes: ['503'] }, '0010000'],
  ['http', { accepted_statuscodes: ['200-599'] }, '1111111'],
  ['keyword', { keyword: 'UP' }, '1000110'],
  ['keyword', { keyword: '"status":"UP"' }, '1000000'],
  ['keyword', { keyword: '"status":"DOWN","count":10' }, '0100000'],
  ['keyword', { keyword: 'systems' }, '0000100'],
  ['keyword', { keyword: '"ok":true' }, '1000000'],
  ['keyword', { keyword: '"items":[]' }, '0100000'],
  ['keyword', { keyword: 'DOWN', invert_keyword: true }, '1000111'],
  ['keyword', { keyword: '"status":"DOWN"', invert_keyword: true }, '1000111'],
  ['keyword', { keyword: 'https://a.example/x' }, '0000001'],
  ['keyword', { keyword: '"city":"Köln"' }, '0000001'],
  ['keyword', { keyword: 'Köln', invert_keyword: true }, '1100110'],
  [
    'json-query',
    { json_path: 'status', json_path_operator: '==', expected_value: 'UP' },
    '1000000',
  ],
  ['json-query', { json_path: 'count', json_path_operator: '==', expected_value: '3' }, '1000000'],
  ['json-query', { json_path: 'text', json_path_operator: '==', expected_value: '5' }, '1000000'],
  [
    'json-query',
    { json_path: 'price', json_path_operator: '==', expected_value: '4.5' },
    '1000000',
  ],
  ['json-query', { json_path: 'ok', json_path_operator: '==', expected_value: 'true' }, '1000000'],
  [
    'json-query',
    { json_path: 'none', json_path_operator: '==', expected_value: 'null' },
    '0000000',
  ],
  [
    'json-query',
    { json_path: 'items[0].left', json_path_operator: '==', expected_value: '5' },
    '1000000',
  ],
  [
    'json-query',
    { json_path: 'status', json_path_operator: '!=', expected_value: 'UP' },
    '0100000',
  ],
  ['json-query', { json_path: 'count', json_path_operator: '!=', expected_value: '3' }, '0100000'],
  ['json-query', { json_path: 'text', json_path_operator: '!=', expected_value: '5' }, '0100000'],
  [
    'json-query',
    { json_path: 'price', json_path_operator: '!=', expected_value: '4.5' },
    '0000000',
  ],
  ['json-query', { json_path: 'ok', json_path_operator: '!=', expected_value: 'true' }, '0100000'],
  [
    'json-query',
    { json_path: 'none', json_path_operator: '!=', expected_value: 'null' },
    '0000000',
  ],
  [
    'json-query',
    { json_path: 'items[0].left', json_path_operator: '!=', expected_value: '5' },
    '0000000',
  ],
  ['json-query', { json_path: 'count', json_path_operator: '<', expected_value: '3' }, '0000000'],
  ['json-query', { json_path: 'price', json_path_operator: '<', expected_value: '4.5' }, '0000000'],
  [
    'json-query',
    { json_path: 'items[0].left', json_path_operator: '<', expected_value: '5' },
    '0000000',
  ],
  ['json-query', { json_path: 'count', json_path_operator: '<=', expected_value: '3' }, '1000000'],
  [
    'json-query',
    { json_path: 'price', json_path_operator: '<=', expected_value: '4.5' },
    '1000000',
  ],
  [
    'json-query',
    { json_path: 'items[0].left', json_path_operator: '<=', expected_value: '5' },
    '1000000',
  ],
  ['json-query', { json_path: 'count', json_path_operator: '>', expected_value: '3' }, '0100000'],
  ['json-query', { json_path: 'price', json_path_operator: '>', expected_value: '4.5' }, '0000000'],
  [
    'json-query',
    { json_path: 'items[0].left', json_path_operator: '>', expected_value: '5' },
    '0000000',
  ],
  ['json-query', { json_path: 'count', json_path_operator: '>=', expected_value: '3' }, '1100000'],
  [
    'json-query',
    { json_path: 'price', json_path_operator: '>=', expected_value: '4.5' },
    '1000000',
  ],
  [
    'json-query',
    { json_path: 'items[0].left', json_path_operator: '>=', expected_value: '5' },
    '1000000',
  ],
  [
    'json-query',
    { json_path: 'status', json_path_operator: 'contains', expected_value: 'UP' },
    '1000000',
  ],
  [
    'json-query',
    { json_path: 'count', json_path_operator: 'contains', expected_value: '3' },
    '1000000',
  ],
  [
    'json-query',
    { json_path: 'text', json_path_operator: 'contains', expected_value: '5' },
    '1000000',
  ],
  [
    'json-query',
    { json_path: 'price', json_path_operator: 'contains', expected_value: '4.5' },
    '1000000',
  ],
  [
    'json-query',
    { json_path: 'ok', json_path_operator: 'contains', expected_value: 'true' },
    '1000000',
  ],
  [
    'json-query',
    { json_path: 'none', json_path_operator: 'contains', expected_value: 'null' },
    '0000000',
  ],
  [
    'json-query',
    { json_path: 'items[0].left', json_path_operator: 'contains', expected_value: '5' },
    '1000000',
  ],
  ['json-query', { json_path: '$', json_path_operator: '==', expected_value: 'UP' }, '0000010'],
  [
    'json-query',
    { json_path: '$', json_path_operator: 'contains', expected_value: 'systems' },
    '0000100',
  ],
];

type DnsCase = readonly [name: string, type: string, conditions: readonly object[], up: string];

const record = (operator: string, value: string, andOr = 'and') => ({
  type: 'expression',
  variable: 'record',
  operator,
  value,
  andOr,
});

/** By server/monitor-types/dns.js and server/monitor-conditions. */
export const KUMA_DNS_VERDICTS: readonly DnsCase[] = [
  ['one.example', 'A', [], '1'],
  ['none.example', 'A', [], '0'],
  ['gone.example', 'A', [], '0'],
  ['one.example', 'A', [record('equals', '192.0.2.1')], '1'],
  ['other.example', 'A', [record('equals', '192.0.2.1')], '0'],
  ['other.example', 'A', [record('starts_with', '198.')], '1'],
  ['one.example', 'A', [record('ends_with', '.7'), record('equals', '192.0.2.1', 'or')], '1'],
  ['mail.example', 'MX', [record('equals', 'mx.example')], '1'],
  ['mail.example', 'MX', [record('equals', 'x.example')], '0'],
  ['mail.example', 'MX', [record('contains', '.ex')], '1'],
  ['service.example', 'SRV', [record('equals', 'im.example')], '1'],
  ['text.example', 'TXT', [record('starts_with', 'v=spf1')], '1'],
  ['alias.example', 'NS', [record('equals', 'ns1.example')], '1'],
];
