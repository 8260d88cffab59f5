/** Credentials in the words of jobs and targets. */
import { expect, test } from 'vitest';
import { withoutCredentials } from '../../src/index.ts';

test.each([
  ['postgres://app:hunter2@db/shop refused', 'postgres://[secret]@db/shop refused'],
  ['redis://:hun@ter2@cache', 'redis://[secret]@cache'],
  ['app:hunter2@tcp(db:3306)/shop', 'app:[secret]@tcp(db:3306)/shop'],
  ['+ PGPASSWORD=hunter2 pg_dump shop', '+ PGPASSWORD=[secret] pg_dump shop'],
  [
    'DB_PASS="hun ter2" AWS_SECRET_ACCESS_KEY=a/b',
    'DB_PASS=[secret] AWS_SECRET_ACCESS_KEY=[secret]',
  ],
  ['Server=db;Pwd=hunter2;Timeout=3', 'Server=db;Pwd=[secret];Timeout=3'],
  ['{"apiKey": "hun\\"ter2", "n": 1}', '{"apiKey": [secret], "n": 1}'],
  ['"{\\"token\\":\\"hunter2\\"}"', '"{\\"token\\":[secret]}"'],
  ["password: 'cut short", 'password: [secret]'],
  ['GET /a?access_token=hunter2&b=1', 'GET /a?access_token=[secret]&b=1'],
  ['mysqldump -u root -phunter2 shop', 'mysqldump -u root -p[secret] shop'],
  ['restic --password hunter2 backup', 'restic --password [secret] backup'],
  ['curl -u ada:hunter2 x', 'curl -u ada:[secret] x'],
  ["CREATE USER a PASSWORD 'hunter2'", 'CREATE USER a PASSWORD [secret]'],
  ['Authorization: Token hunter2\nnext', 'Authorization: [secret]\nnext'],
  ['Authorization: Bearer hunter2hunter2 failed', 'Authorization: Bearer [secret] failed'],
  ['bad ghp_0123456789abcdefghijKLMN.', 'bad [secret]'],
  ['https://hooks.slack.com/services/T0/B0/x 404', 'https://hooks.slack.com/[secret] 404'],
  ['-----BEGIN PRIVATE KEY-----\nabc\n', '-----BEGIN PRIVATE KEY-----[secret]'],
])('%j becomes %j', (text, cleaned) => {
  expect(withoutCredentials(text)).toBe(cleaned);
  expect(withoutCredentials(cleaned)).toBe(cleaned);
});

test.each([
  "Access denied for user 'app'@'db' (using password: YES)",
  'password authentication failed for user "app"',
  'duplicate key: 17, bypass=1, mysql -p 3306, mkdir -pv a',
  'commit 3f9a1c0752be4e0d9a417c1d2e8b6f553f9a1c07 of https://git.example/a@b',
])('%j stays', (text) => expect(withoutCredentials(text)).toBe(text));
