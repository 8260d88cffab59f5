// Programs that some tests need and that Debian lacks, or has too old.
import { delimiter, join } from 'node:path';
import { isThere } from './debian-packages.mjs';
import { ROOT, runQuietly, withSeconds } from './steps.mjs';

const INSTALL_LIMIT_S = 180;
const PREFIX = join(ROOT, '.cache/conda');

/** By a program that each brings. */
const PACKAGES = {
  cosign: 'cosign',
  'docker-compose': 'docker-compose',
  'kubernetes-helm': 'helm',
};

/** Puts them on this process's PATH where micromamba is; elsewhere their tests are skipped. Never fails. */
export async function installCondaPackages() {
  process.env.PATH += delimiter + join(PREFIX, 'bin');
  const missing = () => Object.values(PACKAGES).filter((program) => !isThere(program));
  if (missing().length > 0 && isThere('micromamba') && isThere('timeout')) {
    const names = Object.keys(PACKAGES);
    const create = ['micromamba', 'create', '-y', '-p', PREFIX, '-c', 'conda-forge', ...names];
    await withSeconds(`installing ${names.join(', ')} (conda-forge)`, () =>
      runQuietly('timeout', [`${INSTALL_LIMIT_S}`, ...create], process.env),
    );
  }
  if (missing().length === 0) return;
  process.stdout.write(`Some tests are skipped without ${missing().join(', ')}\n`);
}
