/**
 * Podman as `docker`, in a network namespace that has no way out. Its store is in the checkout's cache, so that
 * a second run reuses the layers.
 */
import { execFile, spawnSync } from 'node:child_process';
import { mkdir, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';

export const ROOT = resolve(import.meta.dirname, '../..');
const CACHE = join(ROOT, '.cache/podman');
/** Podman's defaults may exceed the machine's hard limits. */
const LIMITS = ['nofile=4096:4096', 'nproc=4096:4096'];
const AUTHORITIES = process.env['NODE_EXTRA_CA_CERTS'] ?? '/etc/ssl/certs/ca-certificates.crt';

export type Engine = Awaited<ReturnType<typeof openEngine>>;

export function canRunContainers(): boolean {
  const isInstalled = (program: string) => spawnSync(program, ['--version']).status === 0;
  return process.getuid?.() === 0 && ['podman', 'runc', 'mmdebstrap'].every(isInstalled);
}

export async function openEngine() {
  const folder = await mkdtemp(join(tmpdir(), 'tm-container-'));
  const namespace = `tm-container-${process.pid}`;
  const enter = `nsenter --net=/run/netns/${namespace}`;
  const env = { ...process.env, ...(await configurePodman()) };
  const prelude = `docker() { ${enter} podman "$@"; }; curl() { ${enter} curl --noproxy '*' "$@"; }`;

  /** Runs a line in the scratch folder, and returns both outputs. Rejects with stderr if it fails. */
  async function sh(line: string): Promise<string> {
    const options = { cwd: folder, env, maxBuffer: 2 ** 26 };
    const ran = await promisify(execFile)('bash', ['-ec', `${prelude}\n${line}`], options);
    return (ran.stdout + ran.stderr).trim();
  }
  const removeAll = () => sh('docker rm --all --force --time 0; docker volume rm --all');

  await sh(`ip netns add ${namespace}; ip -n ${namespace} link set lo up`);
  await removeAll();
  const dockerfile = await readFile(join(ROOT, 'deploy/Dockerfile'), 'utf8');
  const node = `node:${/^ARG NODE=(.*)/m.exec(dockerfile)?.[1]}`;
  const nats = /\bnats:\S+/.exec(dockerfile)?.[0];
  await sh(`'${import.meta.dirname}/stand-in-images.sh' ${node} ${nats}`);
  // The bases that the previous release's Dockerfile names.
  await sh(`podman tag ${node} node:26-slim; podman tag ${nats} nats:2.14.5-alpine3.22`);

  return {
    folder,
    sh,
    /** Outside the namespace, because a build installs packages. */
    build: (source: string, target: string, tag: string) =>
      sh(
        `cd '${source}'; podman build --isolation chroot --pull-never --format docker --ulimit ${LIMITS.join(' --ulimit ')} ` +
          `-v '${AUTHORITIES}:/run/build-ca.pem:ro' -f deploy/Dockerfile --target ${target} -t ${tag} . >&2`,
      ),
    async close(): Promise<void> {
      await removeAll().finally(() => sh(`ip netns delete ${namespace}`));
      await rm(folder, { recursive: true });
    },
  };
}

async function configurePodman() {
  await mkdir(CACHE, { recursive: true });
  const store = await realpath(CACHE);
  const env = {
    CONTAINERS_CONF: join(store, 'containers.conf'),
    CONTAINERS_STORAGE_CONF: join(store, 'storage.conf'),
  };
  await writeFile(
    env.CONTAINERS_CONF,
    `[containers]
default_ulimits = ${JSON.stringify(LIMITS)}
log_driver = "k8s-file"
[engine]
runtime = "runc" # crun refuses hybrid cgroups
cgroup_manager = "cgroupfs"
events_logger = "file"
tmp_dir = "${store}/tmp"
[network]
network_backend = "netavark"
network_config_dir = "${store}/networks"
`,
  );
  await writeFile(
    env.CONTAINERS_STORAGE_CONF,
    `[storage]\ndriver = "overlay"\ngraphroot = "${store}/store"\nrunroot = "${store}/run"\n`,
  );
  return env;
}
