/**
 * Monitors files as editors, Windows and chat programs save them: read correctly, or with a clear
 * error.
 */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { slugOf } from '@trustmonitor/protocol';
import { loadMonitors } from '../../../../cli-base/src/monitors-file/load.ts';
import { yamlOf } from '../../../src/platform/monitors-file/write.ts';
import { HEAD, SHOP } from '../../../../cli-base/test/support/bad-monitors-files.ts';
import { scratchFolder } from '../../support/harness.ts';

async function load(bytes: string | Uint8Array) {
  const file = join(await scratchFolder(), 'm.yaml');
  await writeFile(file, bytes);
  return loadMonitors(file, { PORT: '5432' });
}

const TEXT = `${HEAD}monitors:\n  - name: Café 商店\n    url: https://shop.example\n`;
const swapped = (text: string) => Buffer.from(text, 'utf16le').swap16();

test.each([
  ['UTF-8 with a mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16, as PowerShell writes it', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  ['UTF-16, high byte first', swapped(`\ufeff${TEXT}`)],
  ['UTF-16 without a mark', Buffer.from(TEXT, 'utf16le')],
  ['lines of Windows', Buffer.from(TEXT.replaceAll('\n', '\r\n'))],
  ['lines of old Macs', Buffer.from(TEXT.replaceAll('\n', '\r'))],
])('%s loads identically', async (_name, bytes) => {
  expect(await load(bytes)).toMatchObject({
    ok: true,
    loaded: { body: { monitors: [{ name: 'Café 商店', url: 'https://shop.example' }] } },
  });
});

test('a legacy code page is rejected with its line and a hint', async () => {
  const bytes = Buffer.from(SHOP.replace('Shop', 'Caf\u00e9'), 'latin1');
  await expect(load(bytes)).rejects.toMatchObject({
    code: 'input.malformed',
    message: expect.stringContaining('see line 3'),
    hint: expect.stringContaining('UTF-8'),
  });
});

test('values are coerced to the type of their field, as typed', async () => {
  const result = await load(
    `${HEAD}monitors:\n  - name: 404\n    type: tcp\n    host: a\n    port: "\${PORT}"\n` +
      '    labels: { tier: 007, version: 1.10, on: true }\n    interval: 5 minutes\n    timeout: 30\n' +
      '    maintenance:\n      - { from: 2027-12-01 01:00:00Z, until: 2027-12-01T03:00:00+0100, reason: x }\n' +
      '      - { from: 2027-12-02 01:00 +01:00, until: 2027-12-02 03:00 UTC, reason: x }\n',
  );
  expect(result).toMatchObject({
    ok: true,
    loaded: {
      body: {
        monitors: [
          { name: '404', port: 5432, labels: { tier: '007', version: '1.10', on: 'true' } },
        ],
      },
    },
  });
});

test('text with a colon needs no quotes in a list that takes text', async () => {
  const text = `${SHOP.trimEnd()}
    http:
      auth:
        oauth2:
          tokenUrl: https://login.example/token
          clientId: monitor
          clientSecret: { secret: not-a-real-one }
          scopes: [orders:read, urn:shop:orders]
routing:
  notify:
    - people:all
`;
  const scopes = ['orders:read', 'urn:shop:orders'];
  expect(await load(text)).toMatchObject({
    ok: true,
    loaded: {
      body: {
        monitors: [{ http: { auth: { oauth2: { scopes } } } }],
        routing: { notify: ['people:all'] },
      },
    },
  });
});

test('an export loads even if its text looks like a mistake', async () => {
  const monitors = ['\u201cShop\u201d', 'Paris:\u00a0caisse'].map((name) => ({
    name,
    url: 'https://shop.example/',
  }));
  const text = yamlOf({ apiVersion: 'trustmonitor/v1', monitors });
  expect(await load(text)).toMatchObject({ ok: true, loaded: { body: { monitors } } });
});

describe('the cause is named:', () => {
  test.each([
    [
      'no-break spaces for an indent',
      SHOP.replace('    url', '\u00a0\u00a0\u00a0\u00a0url'),
      4,
      'no-break',
    ],
    ['a no-break space after a key', SHOP.replace('url: ', 'url:\u00a0'), 4, 'no-break'],
    ['a no-break space in a list', `${HEAD}monitors:\n  - name:\u00a0x\n`, 3, 'no-break'],
    ['a code fence', `\`\`\`yaml\n${SHOP}\`\`\`\n`, 1, 'code fence'],
    ['typographic quotes', SHOP.replace('Shop', '\u201cShop\u201d'), 3, 'write "Shop"'],
    ['a wide colon', SHOP.replace('name: ', 'name\uff1a'), 3, 'wide one'],
    ['no space after a key', `${HEAD}monitors:\n  - name:Shop\n`, 3, 'no space after its colon'],
    ['tabs', SHOP.replace('    url', '\turl'), 4, 'Tabs'],
  ])('%s', async (_name, text, line, what) => {
    const result = await load(text);
    expect(result.ok ? [] : result.faults[0]).toMatchObject({
      line,
      what: expect.stringContaining(what),
    });
  });
});

test('names in every script get distinct ids, the same for any spelling', async () => {
  const names = [
    'Магазин 1',
    'Магазин 2',
    'API Москва',
    'API Казань',
    '商店',
    'ショップ',
    'متجر',
    '🚀',
    'API 🇩🇪',
    'API 🇫🇷',
  ];
  const monitors = names.map((name) => `  - { name: ${name}, url: http://a }\n`).join('');
  expect(await load(`${HEAD}monitors:\n${monitors}`)).toMatchObject({ ok: true });
  for (const name of names) expect(slugOf(name)).toMatch(/^[a-z0-9][a-z0-9-]{0,61}[a-z0-9]$/);
  expect(slugOf(' МАГАЗИН  1')).toBe(slugOf('Магазин 1'));
  expect(slugOf('й'.normalize('NFD'))).toBe(slugOf('й'.normalize('NFC')));
  // Ids that are stored must not change.
  expect([slugOf('Checkout API (EU)'), slugOf('Café 🚀'), slugOf('商店')]).toEqual([
    'checkout-api-eu',
    'cafe',
    'id-dh12is6gta',
  ]);
});
