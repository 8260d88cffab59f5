// What a release is called in each registry. All names follow the repository's, so a fork publishes under its own.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ROOT, StepFailed } from '../steps.mjs';

/** @typedef {Awaited<ReturnType<typeof readRelease>>} Release */

/**
 * @param {NodeJS.ProcessEnv} env
 * @param {{ isPublishing: boolean }} options
 */
export async function readRelease(
  { GITHUB_REPOSITORY: repository = '', GITHUB_REF: ref, IMAGE_REGISTRY: registry = '' },
  { isPublishing },
) {
  if (!/^[\w-]+\/[\w.-]+$/.test(repository)) {
    throw new StepFailed('Set GITHUB_REPOSITORY to the repository, such as acme/trustmonitor.');
  }
  if (registry === '') {
    throw new StepFailed('Set IMAGE_REGISTRY to the host that takes the images and the chart.');
  }
  /** @type {{ version: string }} */
  const { version } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8'));
  const tag = `v${version}`;
  if (isPublishing && ref !== `refs/tags/${tag}`) {
    throw new StepFailed(
      `package.json has version ${version}, so only the tag ${tag} publishes. GITHUB_REF is ${ref ?? 'not set'}.`,
    );
  }
  // Registries refuse capital letters.
  const name = repository.toLowerCase();
  return {
    repository,
    url: `https://github.com/${repository}`,
    version,
    tag,
    isPreview: version.includes('-'),
    npmName: `@${name}`,
    image: `${registry}/${name}`,
  };
}

/**
 * Only a tilde sorts before the release. A dash would begin Debian's revision (Debian Policy 5.6.12).
 * @param {string} version
 */
export const toDebianVersion = (version) => version.replaceAll('-', '~');
