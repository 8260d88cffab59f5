/**
 * The steps of deploy/Dockerfile without a container engine: each stage is an overlay, each RUN a chroot. A
 * minimal Debian with this machine's Node.js stands in for the base image.
 */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { quoted } from '../../packages/cli/src/platform/data-folder/env-file.ts';
import { debianImage, ISOLATED, whyNoMachines } from './support/image.ts';

const ROOT = resolve(import.meta.dirname, '../..');

/** A shell function for each instruction. */
const INSTRUCTIONS = `
image=$1 checkout=$2 node=$3 registry=$(npm config get registry)
mkdir -p scratch base/usr/local/bin base/usr/local/lib/node_modules base/etc/apt
cp "$node" base/usr/local/bin/node
cp -r "$(dirname "$(readlink -f "$(command -v npm)")")/.." base/usr/local/lib/node_modules/npm
ln -s ../lib/node_modules/npm/bin/npm-cli.js base/usr/local/bin/npm
cp /etc/resolv.conf /etc/hosts base/etc
cp "\${NODE_EXTRA_CA_CERTS:-/dev/null}" base/etc/authorities.pem
cp "$image/etc/apt/sources.list.disabled" base/etc/apt/sources.list
FROM() {
  stage=$3 user=0:0
  mkdir $stage $stage.upper $stage.work
  case $1 in
    node:*) lower=base:$image; WORKDIR=/ ;;
    scratch) return ;;
    *) lower=$1.upper:base:$image; WORKDIR=$(cat $1.folder) ;;
  esac
  mount -n -t overlay overlay -o "lowerdir=$lower,upperdir=$stage.upper,workdir=$stage.work" $stage
  mount -n -t proc -o ro proc $stage/proc
}
WORKDIR() { WORKDIR=$1; mkdir -p "$stage$1"; echo "$1" > $stage.folder; }
USER() { user=$1; }
COPY() {
  case $1 in
    --from=*) cp -a "\${1#*=}$2" "$stage$3" ;;
    .) git -C "$checkout" archive HEAD | tar -x -C "$stage$WORKDIR" ;;
    *) return 1 ;;
  esac
}
RUN() {
  chroot --userspec $user $stage /usr/bin/env -i -C "$WORKDIR" PATH=/usr/local/bin:/usr/sbin:/usr/bin \\
    npm_config_registry="$registry" NODE_EXTRA_CA_CERTS=/etc/authorities.pem sh -c "$1"
}`;

function stepsOf(dockerfile: string): string[] {
  const lines = dockerfile.replaceAll('\\\n', '').split('\n');
  return lines
    .filter((line) => !/^($|#|ARG |ENV |ENTRYPOINT |CMD |VOLUME |EXPOSE )/.test(line))
    .map((line) => (line.startsWith('RUN ') ? `RUN ${quoted(line.slice(4))}` : line));
}

test('the image builds, and its user can run the command, a coordinator and an agent', async ({
  skip,
}) => {
  const whyNot = whyNoMachines();
  if (whyNot !== null) skip(whyNot);
  const cwd = await mkdtemp(join(tmpdir(), 'tm-dockerfile-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  const script = [
    INSTRUCTIONS,
    ...stepsOf(await readFile(join(ROOT, 'deploy/Dockerfile'), 'utf8')).map(
      (step) => `${step} >&2`,
    ),
    'RUN "id -u; trustmonitor keys init --no-passphrase; trustmonitor coordinator; trustmonitor agent; head /opt/trustmonitor/*.cdx.json" 2>&1',
  ].join('\n');
  const args = [
    ...ISOLATED,
    'sh',
    '-ec',
    script,
    'sh',
    await debianImage(),
    ROOT,
    process.execPath,
  ];
  const { stdout } = await promisify(execFile)('unshare', args, { cwd });
  // Coordinator and agent have loaded all of their code when they ask for their settings.
  expect(stdout).toMatch(
    /^10001\n[^]*Made 1 root key[^]*DATABASE_URL[^]*trustmonitor agent: TM_NATS_URL is not set[^]*CycloneDX/,
  );
}, 3_600_000);
