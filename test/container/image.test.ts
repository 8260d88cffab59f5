/** The image's life, by the commands of docs/container.md. Each test continues where the one before it ended. */
// @module-tag scenario
// @module-tag soak
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { isLongRun } from '../support/long-run.ts';
import { PREVIOUS, RELEASES } from '../../scripts/judges/releases.mjs';
import { canRunContainers, openEngine, ROOT, type Engine } from './engine.ts';

const IMAGE = 'trustmonitor:standalone';
const RELEASED = { image: `trustmonitor:${PREVIOUS}`, commit: RELEASES[PREVIOUS] };
const VOLUME = '-v trustmonitor:/var/lib/trustmonitor';
const [SERVER, SHOP] = ['10.88.1.1', '10.88.1.2'];
const HARDENED =
  '--read-only --tmpfs /tmp --cap-drop ALL --security-opt no-new-privileges --memory 512m';

/** The target and the webhook's receiver, which prints what it gets. */
const SHOP_PROGRAM = `let status = 200;
http.createServer((request, response) => {
  status = Number(request.url.slice(1)) || status;
  request.pipe(process.stdout, { end: false });
  request.on("end", () => {
    if (request.method === "POST") console.log();
    response.writeHead(request.url === "/" ? status : 200, { "content-type": "text/html" });
    response.end("<body><script>document.body.append(6 * 7, String.fromCharCode(33))</script>");
  });
}).listen(8080)`;

const MONITORS = `apiVersion: trustmonitor/v1
channels:
  - { id: hook, type: webhook, url: 'http://${SHOP}:8080/hook' }
monitors:
  - { name: shop, url: 'http://${SHOP}:8080/', interval: 5s }
`;

let engine: Engine;
const sh = (line: string) => engine.sh(line);
const tm = (line: string) => sh(`docker exec trustmonitor trustmonitor ${line}`);
const remove = () => sh('docker stop trustmonitor && docker rm trustmonitor');
const start = (options = '', image = IMAGE) =>
  sh(
    `docker run -d --name trustmonitor --stop-timeout 60 -p 7070:7070 ${VOLUME} ` +
      `--dns 127.0.0.1 -e TM_RDAP_BOOTSTRAP_URL=off --ip ${SERVER} -e TM_PUBLIC_URL=http://${SERVER}:7070 ${options} ${image}`,
  );

async function apply(text: string): Promise<void> {
  await writeFile(join(engine.folder, 'monitors.yaml'), text);
  await sh('docker exec -i trustmonitor trustmonitor apply - < monitors.yaml');
}

async function waitFor(read: () => Promise<string>, pattern: RegExp): Promise<void> {
  const look = async () => {
    expect(await read()).toMatch(pattern);
    return true;
  };
  await until(String(pattern), look, undefined, 2_000);
}

async function expectAlert(status: number, type: 'opened' | 'resolved'): Promise<void> {
  const before = await sh('docker logs shop');
  await sh(`curl -fs http://${SHOP}:8080/${status}`);
  await waitFor(
    async () => (await sh('docker logs shop')).slice(before.length),
    new RegExp(`incident.${type}`),
  );
}

const cannotRun = because(
  'needs root, podman, runc and mmdebstrap',
  isLongRun && !canRunContainers(),
);

describe.skipIf(cannotRun)('the image', { tags: 'long' }, () => {
  beforeAll(async () => {
    engine = await openEngine();
    await engine.build(ROOT, 'standalone', IMAGE);
    await sh(
      `docker run -d --name shop --ip ${SHOP} --entrypoint node ${IMAGE} -e '${SHOP_PROGRAM}'`,
    );
  }, 3_600_000);
  afterAll(() => engine.close());

  test('has at most 450 MB, and no setuid program, private key or LLVM', async () => {
    expect(Number(await sh(`docker image inspect -f '{{.Size}}' ${IMAGE}`))).toBeLessThan(450e6);
    const unwanted = `-perm /6000 -o -name '*.key' -o -iname '*llvm*' -o -path '/opt/trustmonitor/*node_modules*'`;
    expect(
      await sh(
        `docker run --rm --no-healthcheck -u 0 --entrypoint find ${IMAGE} / -xdev -type f '(' ${unwanted} ')'`,
      ),
    ).toBe('');
  });

  test('signs in by the first link, read-only and without capabilities', async () => {
    await start(HARDENED);
    const code = /#sign-in=(\S+)/.exec(await tm('console'))?.[1];
    const url = 'http://127.0.0.1:7070';
    expect(await sh(`curl -fsS ${url}/`)).toContain('<title>');
    await sh(
      `curl -fsS -c cookies -H 'x-trustmonitor-console: 1' --json '{"code":"${code}"}' ${url}/v1/session`,
    );
    await sh(`curl -fsS -b cookies ${url}/v1/monitors`);
    await sh('docker healthcheck run trustmonitor');
  });

  test('doctor accepts the broker, and names the sysctl that ping lacks', async () => {
    const findings = await tm('doctor || true');
    expect(findings).not.toContain('security fixes');
    expect(findings).toContain("--sysctl net.ipv4.ping_group_range='10001 10001'");
  });

  test('alerts for a monitor from standard input', async () => {
    await apply(MONITORS);
    await waitFor(() => tm('monitors'), /^shop .*\bup\b/m);
    await expectAlert(503, 'opened');
  });

  test('refuses a second container on its volume', async () => {
    await expect(sh(`docker run --rm ${VOLUME} ${IMAGE}`)).rejects.toThrow('stack.running');
  });

  test('is unhealthy while its coordinator hangs', async () => {
    const signal = (name: string) =>
      sh(
        `docker exec trustmonitor node -e 'process.kill(require("./data/stack.json").pids.coordinator, "${name}")'`,
      );
    await signal('SIGSTOP');
    expect(await sh('docker healthcheck run trustmonitor || true')).toMatch(/unhealthy|timeout/);
    await signal('SIGCONT');
  });

  test('stops cleanly, and resolves the incident after a kill', async () => {
    await sh('docker stop trustmonitor');
    expect(await sh(`docker inspect -f '{{.State.ExitCode}}' trustmonitor`)).toBe('0');
    await sh('docker start trustmonitor');
    await tm('console');
    expect(await sh('docker exec trustmonitor cat data/postgres/postgres.log')).not.toContain(
      'recovery',
    );
    await sh('docker kill trustmonitor; docker wait trustmonitor; docker start trustmonitor');
    await tm('console');
    await expectAlert(200, 'resolved');
  });

  test('names its user for a folder of another owner', async () => {
    await sh('install -d -o 1000 foreign');
    await expect(
      sh(`docker run --rm -v "$PWD/foreign:/var/lib/trustmonitor" ${IMAGE}`),
    ).rejects.toThrow('chown -R 10001');
  });

  test('restores a backup into a new volume', async () => {
    await sh('mkdir restore');
    await tm('server backup - > restore/backup.tar.age');
    await sh('docker cp trustmonitor:/var/lib/trustmonitor/data/backup.key restore');
    await remove();
    await sh('docker volume rm trustmonitor; chown -R 10001 restore');
    await sh(
      `docker run --rm ${VOLUME} -v "$PWD/restore:/restore:ro" ${IMAGE} ` +
        'server restore /restore/backup.tar.age --key /restore/backup.key --replace',
    );
    await start("--sysctl net.ipv4.ping_group_range='10001 10001'");
    await tm('log continue');
    expect(await tm('incidents')).toContain('shop');
    await apply(`${MONITORS}  - { name: ping, type: icmp, host: ${SHOP}, interval: 5s }`);
    await waitFor(() => tm('monitors'), /^ping .*\bup\b/m);
  });

  test('an agent’s container joins by the printed line, and keeps its volume to itself', async () => {
    await sh(/^echo .* docker run .*/m.exec(await tm('regions add eu-west'))?.[0] ?? 'false');
    await waitFor(() => tm('agents'), /eu-west.*alive/);
    await sh('docker healthcheck run trustmonitor-eu-west');
    await expect(
      sh(
        `docker run --rm --volumes-from trustmonitor-eu-west ${IMAGE} agent --data /var/lib/trustmonitor`,
      ),
    ).rejects.toThrow(/in use by an agent in another container[^]*agent\.running/);
    await sh('docker stop trustmonitor-eu-west');
  });

  test('takes over the volume of the last release, with its open incident', async () => {
    await sh(`docker image exists ${RELEASED.image}`).catch(async () => {
      await sh(`mkdir released; git -C '${ROOT}' archive ${RELEASED.commit} | tar -xC released`);
      await engine.build('released', 'standalone', RELEASED.image);
    });
    await sh('docker rm -f -t 0 trustmonitor; docker volume rm -f trustmonitor');
    await writeFile(join(engine.folder, 'monitors.yaml'), MONITORS);
    await start('-v "$PWD/monitors.yaml:/monitors.yaml:ro"', RELEASED.image);
    await waitFor(() => sh('docker logs trustmonitor'), /#sign-in=/);
    await tm('apply /monitors.yaml');
    await expectAlert(503, 'opened');
    await remove();
    await start();
    await tm('console');
    await expectAlert(200, 'resolved');
  });

  test('the browser target runs a page’s script', async () => {
    await engine.build(ROOT, 'browser', 'trustmonitor:browser');
    await sh('docker rm -f trustmonitor');
    await start(
      '--security-opt seccomp=unconfined --security-opt apparmor=unconfined --security-opt unmask=ALL',
      'trustmonitor:browser',
    );
    await tm('console');
    const steps = `[{ open: 'http://${SHOP}:8080/' }, { expect: { text: '42!' } }]`;
    await apply(`${MONITORS}  - { name: page, type: browser, interval: 1m, steps: ${steps} }`);
    await waitFor(() => tm('monitors'), /^page .*\bup\b/m);
  });

  test.each([
    ['coordinator', 'DATABASE_URL'],
    ['agent', 'TM_NATS_URL'],
  ])(
    'the default target has the %s where Compose and the chart start it',
    async (part, setting) => {
      await engine.build(ROOT, 'default', 'trustmonitor');
      const program = `/opt/trustmonitor/packages/${part}/dist/main.js`;
      expect(
        await sh(`docker run --rm --entrypoint node trustmonitor ${program} || true`),
      ).toContain(setting);
    },
  );
});
