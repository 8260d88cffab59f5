/** Steps of the journey. `hub` has the shop, the receiver of webhooks and the ACME authority. */
import type { IncidentResource } from '@trustmonitor/protocol';
import { makeAuthority, makeCertificate } from '@trustmonitor/servers';
import { until } from '@trustmonitor/testkit/until';
import { inNetworkOf, type Machine } from './machine.ts';

/** Gives the machine the address 10.77.0.`number`, on the hub's bridge. */
export async function connect(
  machine: Machine,
  name: string,
  number: number,
  hub: Machine,
): Promise<void> {
  await machine.put(
    '/etc/hosts',
    `127.0.0.1 localhost ${name}\n10.77.0.1 hub.example\n10.77.0.2 monitor.example status.example\n`,
  );
  if (name === 'hub') await machine.sh('ip link add eth0 address 02:00:00:00:00:01 type bridge');
  else
    await inNetworkOf(
      hub,
      ...`ip link add ${name} up master eth0 type veth peer eth0 address 02:00:00:00:00:${number} netns ${machine.pid}`.split(
        ' ',
      ),
    );
  await machine.sh(`ip address add 10.77.0.${number}/24 dev eth0; ip link set eth0 up`);
}

const patiently = <T>(what: string, look: () => Promise<T | null>) =>
  until(what, look, 120_000, 2_000);

/** Repeats a command until its output matches. */
export function eventually(machine: Machine, command: string, expected: RegExp): Promise<string> {
  return patiently(`${command} to print ${expected}`, async () => {
    const output = await machine.sh(`${command} || true`);
    if (expected.test(output)) return output;
    throw new Error(output);
  });
}

export const startShop = (hub: Machine) =>
  hub.sh('systemd-run --collect --unit shop nats-server --http_port 8222');
export const asUser = (command: string) =>
  `sudo -iu ops XDG_RUNTIME_DIR=/run/user/1000 sh -e <<'END'\n${command}\nEND`;

const RECEIVER = `use IO::Socket::INET;
my $server = IO::Socket::INET->new(LocalPort => 8333, Listen => 16);
while (my $client = $server->accept) {
  my $length = 0;
  while (<$client>) { last if /^\\r$/; $length = $1 if /^content-length: (\\d+)/i }
  read $client, my $body, $length;
  open my $file, '>>', '/srv/webhooks';
  print $file "$body\\n";
  print $client "HTTP/1.1 204 No Content\\r\\nConnection: close\\r\\n\\r\\n";
}`;

/** Appends the body of each webhook to /srv/webhooks. */
export async function startReceiver(hub: Machine): Promise<void> {
  await hub.put('/srv/receiver.pl', RECEIVER);
  await hub.sh('systemd-run perl /srv/receiver.pl');
}

/** The line that installs an agent. */
export async function invitation(server: Machine, region: string): Promise<string> {
  const invited = await server.sh(`trustmonitor agents add --region ${region} --json`);
  return (JSON.parse(invited) as { install: string }).install;
}

/** Newest first. */
export const incidentsOn = async (server: Machine) =>
  JSON.parse(await server.sh('trustmonitor incidents --json')) as IncidentResource[];

/** Begins the next outage of the shop, and returns its incident's id once that is notified. */
export async function nextOutage(hub: Machine, server: Machine): Promise<string> {
  const open = async () =>
    (await incidentsOn(server)).find(
      ({ monitor, state }) => monitor === 'shop' && state === 'open',
    );
  await hub.sh('systemctl is-active shop').catch(() => startShop(hub));
  await eventually(server, 'trustmonitor monitors show shop --json', /"verdict": ?"up"/);
  await patiently('the last outage to end', async () => (await open()) === undefined || null);
  await hub.sh('systemctl stop shop');
  const { id } = await patiently('the incident', async () => (await open()) ?? null);
  await eventually(hub, `grep -o ${id} /srv/webhooks`, new RegExp(`^${id}`));
  return id;
}

/** With the root file that a customer was given on the first day. */
export const verifies = (server: Machine, incident: string, expected: RegExp) =>
  eventually(
    server,
    `trustmonitor evidence ${incident} > bundle.json && trustmonitor verify bundle.json --root root.json`,
    expected,
  );

/** Returns the CA certificates for the ACME directory and for what it issues. */
export async function startAuthority(hub: Machine): Promise<string> {
  const issuer = makeAuthority();
  const own = makeCertificate({ commonName: 'hub.example', names: ['hub.example'], issuer });
  await hub.put('/srv/own.pem', own.certificate + own.key);
  await hub.put('/srv/ca.pem', issuer.certificate);
  const pebble = {
    listenAddress: ':14000',
    managementListenAddress: ':15000',
    certificate: '/srv/own.pem',
    privateKey: '/srv/own.pem',
    httpPort: 80,
  };
  await hub.put('/srv/pebble.json', JSON.stringify({ pebble }));
  await hub.sh('systemd-run --setenv PEBBLE_VA_NOSLEEP=1 pebble -config /srv/pebble.json');
  return (
    issuer.certificate +
    (await eventually(
      hub,
      'curl -fsS --cacert /srv/ca.pem https://hub.example:15000/roots/0 | tee /srv/root.pem',
      /^-----BEGIN/,
    ))
  );
}
