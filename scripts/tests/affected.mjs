// `npm run test:affected`: the tests of the packages that a change affects, without scenarios and end-to-end tests.
//   -- REVISION   compares with that instead of `main`; options go to vitest
//   -- --list     only names the files
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { bootstrap } from '../start/bootstrap.mjs';
import { listChangedSince } from './changed-files.mjs';
import { conclude, runVitest } from './run-vitest.mjs';
import { ROOT, runMain } from '../steps.mjs';
import { listTestCode, listTestFiles, readSource } from './files.mjs';
import { NO_SCENARIOS, selectTests } from './selection.mjs';

/** What every package is installed, built or tested by. */
const COMMON =
  /^(?:package-lock\.json|tsconfig[^/]*\.json|vitest\.config\.ts|packages\/testkit\/src\/)/;

await runMain(async () => {
  const given = process.argv.slice(2);
  const base = given.find((one) => !one.startsWith('-')) ?? 'main';
  const changed = listChangedSince(base);
  const packages = findAffectedPackages(changed);
  const isAffected = (file) =>
    packages.some((name) => file.startsWith(`packages/${name}/`)) ||
    listTestCode(file).some((one) => changed.includes(one));
  const files = listTestFiles().filter(
    (file) => file.startsWith('packages/') && NO_SCENARIOS.hasFile(file) && isAffected(file),
  );
  const where = packages.length === 0 ? '' : `, with all of ${packages.join(', ')}`;
  process.stdout.write(
    `Test files that the changes since ${base} affect: ${files.length}${where}\n`,
  );
  if (given.includes('--list')) {
    process.stdout.write(files.map((file) => `  ${file}\n`).join(''));
    return 0;
  }
  if (files.length === 0) return 0;
  await bootstrap();
  const options = ['--passWithNoTests', ...given.filter((one) => one.startsWith('-'))];
  const args = [...options, ...selectTests(NO_SCENARIOS, files)];
  return conclude(await runVitest(args, { selection: NO_SCENARIOS }));
});

/** The packages that changed outside their tests, and all that depend on them. */
function findAffectedPackages(changed) {
  const all = readdirSync(join(ROOT, 'packages'));
  if (changed.some((file) => COMMON.test(file))) return all;
  const affected = new Set(changed.map((file) => /^packages\/([^/]+)\/(?!test\/)/.exec(file)?.[1]));
  for (const name of affected) {
    for (const other of all) {
      const { dependencies = {} } = JSON.parse(
        readSource(`packages/${other}/package.json`) || '{}',
      );
      if (`@trustmonitor/${name}` in dependencies) affected.add(other);
    }
  }
  return all.filter((name) => affected.has(name));
}
