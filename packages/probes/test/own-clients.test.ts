/** Every type of check beside its protocol's own client. A row that differs from the client gives its reason. */
// @module-tag scenario
import { checkTypesWhere } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { hasNamespaces } from './support/machine.ts';
import { APPLICATION_SUBJECTS } from './support/own-clients/applications.ts';
import { BROKER_AND_DEVICE_SUBJECTS } from './support/own-clients/brokers-and-devices.ts';
import { MYSQL_SUBJECTS } from './support/own-clients/mysql.ts';
import { NETWORK_SUBJECTS } from './support/own-clients/network.ts';
import { POSTGRES_SUBJECTS } from './support/own-clients/postgres.ts';
import { STORE_SUBJECTS } from './support/own-clients/stores.ts';
import { needs } from './support/real-services.ts';

const TABLE = [
  ...NETWORK_SUBJECTS,
  ...APPLICATION_SUBJECTS,
  ...POSTGRES_SUBJECTS,
  ...MYSQL_SUBJECTS,
  ...STORE_SUBJECTS,
  ...BROKER_AND_DEVICE_SUBJECTS,
];

test('every type that agents probe has rows', () => {
  expect(new Set(TABLE.map(({ type }) => type))).toEqual(
    new Set(checkTypesWhere(({ isPushed }) => isPushed !== true)),
  );
});

for (const subject of TABLE) {
  needs(...subject.programs)(`${subject.type}: ${subject.name}`, async ({ skip }) => {
    if (subject.needsNamespaces === true && !hasNamespaces) skip('needs namespaces');
    expect.hasAssertions();
    await subject.rows();
  });
}
