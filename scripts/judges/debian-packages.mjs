// Debian packages that some tests need and that are not available from npm.
import { existsSync, readdirSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { basename, delimiter, join } from 'node:path';
import { IS_CI, lastLines, ROOT, runQuietly, StepFailed, withSeconds } from '../steps.mjs';

const INSTALL_LIMIT_S = 300;

// Each of these maps a package to a program that it provides.

/** All that `npm test` needs beyond `npm start`. */
export const BROWSER = {
  chromium: 'chromium',
  'chromium-headless-shell': 'chromium-headless-shell',
};

/** For `npm run test:all`. */
export const JUDGES = {
  age: 'age',
  'amqp-tools': 'amqp-declare-queue',
  'apache2-bin': 'apache2',
  'bind9-dnsutils': 'dig',
  bubblewrap: 'bwrap',
  caddy: 'caddy',
  curl: 'curl',
  'fonts-wqy-microhei': '../share/fonts/truetype/wqy/wqy-microhei.ttc',
  'galera-4': '../lib/galera/libgalera_smm.so',
  gcc: 'gcc',
  'gnutls-bin': 'gnutls-serv',
  'golang-go': 'go',
  gpg: 'gpg',
  iproute2: 'ip',
  'iputils-ping': 'ping',
  jq: 'jq',
  ldnsutils: 'ldns-signzone',
  'mariadb-client-core': 'mariadb',
  'mariadb-server-core': 'mariadbd',
  'monitoring-plugins-standard': '../lib/nagios/plugins/check_pgsql',
  mosquitto: 'mosquitto',
  'mosquitto-clients': 'mosquitto_sub',
  'mtr-tiny': 'mtr',
  'netcat-openbsd': 'nc.openbsd',
  newsboat: 'newsboat',
  nftables: 'nft',
  nginx: 'nginx',
  nsd: 'nsd',
  openssl: 'openssl',
  'poppler-utils': 'pdfdetach',
  pebble: 'pebble',
  pgbouncer: 'pgbouncer',
  'postgresql-15': '../lib/postgresql/15/bin/postgres',
  'postgresql-client': 'psql',
  prometheus: 'promtool',
  'prometheus-alertmanager': 'prometheus-alertmanager',
  python3: 'python3',
  'python3-junitparser': '../share/doc/python3-junitparser',
  'python3-pymongo': '../share/doc/python3-pymongo',
  'python3-recurring-ical-events': '../share/doc/python3-recurring-ical-events',
  'python3-websocket': 'wsdump',
  'rabbitmq-server': 'rabbitmq-server',
  'redis-tools': 'redis-cli',
  snmp: 'snmpget',
  snmpd: 'snmpd',
  sqlite3: 'sqlite3',
  squid: 'squid',
  systemd: 'systemd-analyze',
  'tinyproxy-bin': 'tinyproxy',
  traceroute: 'traceroute',
  unbound: 'unbound',
  'vde-switch': 'vde_switch',
  'vde-wirefilter': 'wirefilter',
};

/** Packages that only `npm run soak` needs. */
export const LONG_JUDGES = {
  debootstrap: 'debootstrap',
  iptables: 'iptables',
  'jupyter-notebook': 'jupyter-notebook',
  'libatomic1-arm64-cross': '../aarch64-linux-gnu/lib/libatomic.so.1',
  'libstdc++6-arm64-cross': '../aarch64-linux-gnu/lib/libstdc++.so.6',
  mmdebstrap: 'mmdebstrap',
  netavark: '../lib/podman/netavark',
  podman: 'podman',
  'python3-django': 'django-admin',
  'qemu-user': 'qemu-aarch64',
  runc: 'runc',
  socat: 'socat',
};

/** Libraries that a package only recommends, or that its tests load. */
const LIBRARIES = {
  gcc: ['libc6-dev'],
  podman: ['libnss-wrapper'],
  'monitoring-plugins-standard': ['libpq5'],
};

/**
 * Says that tests will be skipped, because an installation failed or is not possible.
 * @param {string} what
 * @param {string} why an installer's output, or what to do
 * @throws StepFailed in CI, where every test must run
 */
export function reportMissing(what, why) {
  if (IS_CI)
    throw new StepFailed(`${lastLines(why)}\n\nCould not install ${what}, and CI skips no test.`);
  process.stdout.write(`Some tests are skipped without ${what}\n`);
}

/** Installs missing packages when running as root with apt-get, and reports those that stay missing. */
export async function installDebianPackages(wanted) {
  const listMissing = () => Object.keys(wanted).filter((name) => !isThere(wanted[name]));
  const report = (why) => reportMissing(`${listMissing().join(', ')} (Debian packages)`, why);
  const missing = listMissing();
  if (missing.length === 0) return;
  if (process.getuid?.() !== 0 || !isThere('apt-get')) {
    report('Installing needs root and apt-get. Run the tests as root on Debian.');
    return;
  }
  process.stdout.write(
    `The tests need these Debian packages, which apt-get now installs: ${missing.join(', ')}\n`,
  );
  const enabled = listEnabledServices();
  const output = await withSeconds('installing them (apt-get)', async () => {
    if ((await install(missing)).ok) return '';
    await apt(['update']);
    const all = await install(missing);
    // A release may lack one of them.
    if (!all.ok) for (const name of missing) await install([name]);
    return all.output;
  });
  await disableServices(listEnabledServices().filter((link) => !enabled.includes(link)));
  if (listMissing().length > 0) report(output);
}

/** The links by which systemd or System V init starts something at boot. */
function listEnabledServices() {
  return ['/etc/systemd/system', '/etc/rc2.d']
    .filter((folder) => existsSync(folder))
    .flatMap((folder) => readdirSync(folder, { recursive: true }))
    .filter((link) => /\.wants\/|^S\d\d/.test(link));
}

/** Debian enables a package's services when it installs it. Tests start their own servers. */
async function disableServices(links) {
  for (const link of links) {
    const [command, ...args] = link.includes('/')
      ? ['systemctl', '--root=/', 'disable', basename(link)]
      : ['update-rc.d', link.slice(3), 'disable'];
    if (!isThere(command) || (await runQuietly(command, args, process.env)).ok) continue;
    process.stdout.write(
      `A service stays enabled. Disable it with: ${command} ${args.join(' ')}\n`,
    );
  }
}

/** Installing these would change the machine's time service or its names, or create a database. By folder in .cache. */
const UNPACKED = {
  chrony: ['chrony'],
  avahi: ['avahi-daemon', 'libavahi-common3', 'libavahi-core7', 'libdaemon0', 'libnss-mdns'],
  mariadb: ['mariadb-server'],
};

export async function unpackDebianPackages() {
  for (const [name, packages] of Object.entries(UNPACKED)) {
    const folder = join(ROOT, '.cache', name);
    process.env.PATH += delimiter + join(folder, 'usr/sbin');
    if (existsSync(join(folder, 'usr'))) continue;
    if (!isThere('apt-get')) {
      reportMissing(`Debian’s ${name}`, 'Unpacking needs apt-get. Run the tests on Debian.');
      continue;
    }
    process.stdout.write(
      `The tests need Debian’s ${name}, which is unpacked into .cache/${name}\n`,
    );
    await mkdir(folder, { recursive: true });
    const script =
      'cd "$0" && apt-get download "$@" && for one in *.deb; do dpkg -x "$one" . || exit; done';
    const { ok, output } = await runQuietly(
      'timeout',
      [`${INSTALL_LIMIT_S}`, 'sh', '-c', script, folder, ...packages],
      process.env,
    );
    if (ok) continue;
    // The next run would take a half-unpacked folder for a whole one.
    await rm(folder, { recursive: true });
    reportMissing(`Debian’s ${name}`, output);
  }
}

export function isThere(program) {
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin'];
  return folders.some((folder) => existsSync(join(folder, program)));
}

const install = (names) => {
  const libraries = names.flatMap((name) => LIBRARIES[name] ?? []);
  // Naming a library that is installed would upgrade it, and with it servers that are running.
  return apt(['install', '-y', '--no-install-recommends', '--no-upgrade', ...names, ...libraries]);
};

function apt(args) {
  const env = {
    ...process.env,
    DEBIAN_FRONTEND: 'noninteractive',
    // Tests start their own servers, so stop systemctl from starting the packages' services.
    SYSTEMD_OFFLINE: '1',
    // The same for invoke-rc.d on systems without systemd.
    RUNLEVEL: '1',
  };
  const limited = [`${INSTALL_LIMIT_S}`, 'apt-get', '-o', 'DPkg::Lock::Timeout=120', ...args];
  return runQuietly('timeout', limited, env);
}
