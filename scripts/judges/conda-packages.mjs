// Programs that some tests need and that are missing or outdated in Debian.
import { delimiter, join } from 'node:path';
import { isThere, reportMissing } from './debian-packages.mjs';
import { ROOT, runQuietly, withSeconds } from '../steps.mjs';

const INSTALL_LIMIT_S = 180;

/** Maps each package to a program that it provides. */
export const CONDA_JUDGES = {
  actionlint: 'actionlint',
  cosign: 'cosign',
  'docker-compose': 'docker-compose',
  'kubernetes-helm': 'helm',
  mongodb: 'mongod',
  opa: 'opa',
  opentofu: 'tofu',
  seaweedfs: 'weed',
};

/** For the table of own clients. They have a folder of their own, so that a failure leaves the others installed. */
export const CONDA_CLIENTS = {
  'docker-cli': 'docker',
  grpcurl: 'grpcurl',
  // MariaDB has programs named mysql and mysqld too.
  'mysql-client': 'mysql_config_editor',
  'mysql-server': 'ibd2sdi',
};

/** A Kubernetes API. It is a large download, so it has a folder and a time limit of its own. */
export const CONDA_KUBERNETES = { etcd: 'etcd', 'kubernetes-server': 'kube-apiserver' };

/** The judge of PDF/A. It brings a Java runtime, so it has a folder and a time limit of its own. */
export const CONDA_PDF = { verapdf: 'verapdf' };

/** Current releases, where Debian has old ones or none. Tests name them by their folder, because PATH has Debian's first. */
export const CONDA_CURRENT = {
  caddy: 'caddy',
  'go-nocgo': 'go',
  'python=3.14': 'python3.14',
  traefik: 'traefik',
};

/** Installs them onto PATH if micromamba exists, and reports those that stay missing. */
export async function installCondaPackages(wanted, folder = '.cache/conda') {
  const prefix = join(ROOT, folder);
  process.env.PATH += delimiter + join(prefix, 'bin');
  const missing = () => Object.values(wanted).filter((program) => !isThere(program));
  let output = 'Installing needs micromamba and timeout on PATH.';
  if (missing().length > 0 && isThere('micromamba') && isThere('timeout')) {
    const names = Object.keys(wanted);
    const create = ['micromamba', 'create', '-y', '-p', prefix, '-c', 'conda-forge', ...names];
    process.stdout.write(
      `The tests need these packages of conda-forge, which go to ${folder}: ${names.join(', ')}\n`,
    );
    ({ output } = await withSeconds('installing them (micromamba)', () =>
      runQuietly('timeout', [`${INSTALL_LIMIT_S}`, ...create], process.env),
    ));
  }
  if (missing().length > 0) reportMissing(`${missing().join(', ')} (conda-forge)`, output);
}
