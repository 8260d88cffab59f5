// The outside programs that scenarios compare the product with, or run it beside.
// `node scripts/judges/main.mjs` installs them ahead of the tests. Built-ins only.
import { pathToFileURL } from 'node:url';
import {
  CONDA_CLIENTS,
  CONDA_CURRENT,
  CONDA_JUDGES,
  CONDA_KUBERNETES,
  CONDA_PDF,
  installCondaPackages,
} from './conda-packages.mjs';
import {
  BROWSER,
  installDebianPackages,
  JUDGES,
  LONG_JUDGES,
  unpackDebianPackages,
} from './debian-packages.mjs';
import { installNpmPackage, unpackArmNode, WORKERD } from './npm-packages.mjs';
import { installPreviousRelease } from './releases.mjs';
import { runMain } from '../steps.mjs';

/** Each installer says what it will install before it starts. A judge that stays missing fails CI; elsewhere its tests are skipped. */
export async function installJudges({ isLongRun = false } = {}) {
  await installDebianPackages({ ...BROWSER, ...JUDGES, ...(isLongRun && LONG_JUDGES) });
  await unpackDebianPackages();
  await installCondaPackages(CONDA_JUDGES);
  await installCondaPackages(CONDA_CLIENTS, '.cache/conda-clients');
  await installCondaPackages(CONDA_KUBERNETES, '.cache/conda-kubernetes');
  await installCondaPackages(CONDA_PDF, '.cache/conda-pdf');
  await installCondaPackages(CONDA_CURRENT, '.cache/conda-current');
  await installNpmPackage(WORKERD);
  if (isLongRun) await unpackArmNode();
  await installPreviousRelease();
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) await runMain(installJudges);
