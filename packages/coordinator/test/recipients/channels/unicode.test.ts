/** No name and no answer of a target keeps an alert from being delivered. */
import type { OpenedChannel, Result } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { Errors } from 'typebox/value';
import { expect, onTestFinished, test } from 'vitest';
import { reasonIn } from '../../../src/messages/reason.ts';
import { deliver } from '../../support/deliver.ts';
import { GROUP, incidentMessage, messageOf } from '../../support/messages.ts';
import { PROVIDERS, type Provider } from '../../support/providers.ts';
import { Browser } from '../../support/services/push-service.ts';
import { startService, type Asked } from '../../support/services/service.ts';
import { startSmtp } from '../../support/smtp.ts';

/** These grow when they are escaped, vanish, or cannot be encoded. */
const AWKWARD = ['"', '\\', '@', '&', '東', '😀', 'אa', '\u202E', '\uD800', '\0', '\r\n'];
const unit = fc.oneof(fc.string({ unit: 'binary', maxLength: 1 }), fc.constantFrom(...AWKWARD));
const anyText = fc.string({ unit, maxLength: 600, size: 'max' });

function writeAlert(text: string) {
  const name = text.slice(0, 200);
  const monitor = { id: 'shop', name, target: 'https://shop.example/' };
  return incidentMessage({ monitor, summary: `${name} is down`, reason: text });
}

async function send(channel: OpenedChannel, payload: Parameters<typeof messageOf>[0]) {
  const delivery = await deliver(channel, messageOf(payload), AbortSignal.timeout(60_000));
  expect(delivery).toEqual({ ok: true });
}

function sendAnyText(channel: OpenedChannel, check: () => void): Promise<void> {
  const property = fc.property(anyText, async (text) => {
    const alert = writeAlert(text);
    // Receivers that track alerts get a request for each, like the single one.
    const length = 'routingKey' in channel || 'apiKey' in channel ? 2 : 20;
    const group = { ...GROUP, alerts: Array.from({ length }, () => alert) };
    await Promise.all([send(channel, alert), send(channel, group)]);
    check();
  });
  const examples = AWKWARD.map((one): [string] => [one.repeat(600)]);
  return fc.assert(property, { examples, numRuns: examples.length + 8, endOnFailure: true });
}

async function startRecorder() {
  const asked: Asked[] = [];
  const url = await startService((request) => {
    asked.push(request);
    // Slack's Web API reports success in its body.
    return { status: 200, body: { ok: true } };
  });
  return { url, asked };
}

test.each<[string, Provider]>(Object.entries(PROVIDERS))('%s', async (type, provider) => {
  const { url, asked } = await startRecorder();
  await sendAnyText(provider.channel(url), () => {
    for (const { path, bytes, json } of asked.splice(0).filter(({ method }) => method !== 'GET')) {
      const body = json ?? Object.fromEntries(new URLSearchParams(String(bytes)));
      expect(Errors(provider.body(path), body)).toEqual([]);
      expect(bytes.length).toBeLessThanOrEqual(provider.maxBytes);
      // A webhook passes on its payload, which is cleaned when it is queued.
      if (type !== 'webhook') expect(JSON.stringify(body)).not.toMatch(/\u202E|\\ud[89a-f]/);
      if (type !== 'telegram') continue;
      const shown = (body as { text: string }).text.replace(/<.*?>|(?<=&)\w+;/g, '');
      expect(shown.length).toBeLessThanOrEqual(4_096);
    }
  });
});

test('email', async () => {
  const { channel, mails, close } = await startSmtp();
  onTestFinished(close);
  await sendAnyText(channel, () => {
    // RFC 5321 section 4.5.3.1.6.
    for (const { text } of mails.splice(0)) expect(text).not.toMatch(/^.{999}|[^\s!-~]/m);
  });
});

test('webpush', async () => {
  const { url, asked } = await startRecorder();
  const { p256dh, auth } = new Browser();
  const site = 'https://tm.example/';
  await sendAnyText({ id: 'c', type: 'webpush', site, url, p256dh, auth }, () => {
    for (const { bytes } of asked.splice(0)) expect(bytes.length).toBeLessThanOrEqual(4_096);
  });
});

test('a template with texts in its headers, and without the filter json', async () => {
  const { url, asked } = await startRecorder();
  const headers = { 'x-title': '{{ title }}', 'x-text': '{{ text }}' };
  const channel = { ...PROVIDERS.template.channel(url), headers, body: '{"say": "{{ text }}"}' };
  await sendAnyText(channel, () => {
    for (const { json } of asked.splice(0)) expect(json).toHaveProperty('say');
  });
  await send(channel, writeAlert('Shop – EU'));
  await send(channel, writeAlert('Café'));
  expect(asked.map((one) => one.headers['x-title'])).toEqual([
    '=?UTF-8?B?U2hvcCDigJMgRVUgaQ==?= =?UTF-8?B?cyBkb3duOiBTaG8=?= =?UTF-8?B?cCDigJMgRVU=?=',
    'Café is down: Café',
  ]);
});

test('a reason names SMTP, and shows a direction override', () => {
  const detail = 'the greeting was answered with 554 "no\u202Eliam"';
  const failure = { class: 'status_unexpected', detail };
  const result = { v: 1, failure, response: { status: 554, httpVersion: null } } as Result;
  expect(reasonIn(result)).toBe('SMTP 554 (the greeting was answered with 554 "no\uFFFDliam")');
});
