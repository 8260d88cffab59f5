import { expect, test } from 'vitest';
import { isLocal, outerUrlOf, parseHttpAddress } from '../../src/stack/http-address.ts';

test.each([
  ['127.0.0.1:7070', true, /^http:\/\/127\.0\.0\.1:7070$/],
  ['localhost:7070', true, /^http:\/\/localhost:7070$/],
  ['192.0.2.7:7070', false, /^http:\/\/192\.0\.2\.7:7070$/],
  // An external address, if this machine has one.
  ['0.0.0.0:7070', false, /^http:\/\/(?!0\.)[\d.]+:7070$/],
])('derives the external URL of %s', (text, local, url) => {
  const address = parseHttpAddress(text);
  expect([isLocal(address), outerUrlOf(address)]).toEqual([local, expect.stringMatching(url)]);
});
