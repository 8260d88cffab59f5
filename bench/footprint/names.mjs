// The name server of the measured systems. It knows the fleet's sites and nothing else.
import { randomInt } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startNameServer, withResolver } from '@trustmonitor/testkit/targets';
import { DOMAIN } from '../fleets.mjs';

/** Returns the command prefix that makes a program ask it. */
export async function startNames(folder, atEnd) {
  // resolv.conf takes no port, so each run has an address of its own.
  const host = `127.53.${randomInt(256)}.${randomInt(1, 255)}`;
  const answer = (name) => (name.endsWith(`.${DOMAIN}`) ? ['127.0.0.1'] : 'nxdomain');
  const server = await startNameServer(answer, { host, port: 53 });
  atEnd(() => server.close());
  const file = join(folder, 'resolv.conf');
  await writeFile(file, `nameserver ${host}\n`);
  return withResolver(file);
}
