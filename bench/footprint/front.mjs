// nginx ends TLS for the sites of a fleet. Node.js would take half as long for that as the probe, on the same cores.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { freePort } from '@trustmonitor/testkit/targets';
import { makeIssuer } from '../fleets.mjs';

/** Gives each host a certificate, and passes its requests to `sitesPort`. */
export async function startFront(hosts, sitesPort, atEnd) {
  requireNginx();
  const folder = mkdtempSync(join(tmpdir(), 'tm-front-'));
  atEnd(() => rm(folder, { recursive: true }));
  const { ca, issue } = makeIssuer();
  for (const host of hosts) {
    const { cert, key } = issue(host);
    writeFileSync(join(folder, `${host}.pem`), cert + key);
  }
  const port = await freePort();
  writeFileSync(join(folder, 'nginx.conf'), configure(hosts, port, sitesPort));
  const nginx = spawn('nginx', ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const exited = once(nginx, 'exit');
  atEnd(() => nginx.kill() && exited);
  while (!existsSync(join(folder, 'nginx.pid'))) {
    if ((nginx.exitCode ?? nginx.signalCode) !== null) throw new Error('nginx did not start');
    await pause(100);
  }
  return { port, ca };
}

function requireNginx() {
  try {
    execFileSync('nginx', ['-v'], { stdio: 'ignore' });
  } catch (cause) {
    throw new Error('The HTTPS sites need nginx: install the Debian package nginx.', { cause });
  }
}

function configure(hosts, port, sitesPort) {
  const serverOf = (host) => `server {
    listen 127.0.0.1:${port} ssl; server_name ${host};
    ssl_certificate ${host}.pem; ssl_certificate_key ${host}.pem;
    location / { proxy_pass http://sites; }
  }`;
  return `daemon off; pid nginx.pid; error_log stderr; worker_rlimit_nofile 4096;
    events { worker_connections 4096; }
    http {
      access_log off; server_names_hash_max_size 65536; server_names_hash_bucket_size 256;
      ssl_protocols TLSv1.3;
      proxy_http_version 1.1; proxy_set_header Connection ""; proxy_buffer_size 64k; proxy_buffers 4 64k;
      upstream sites { server 127.0.0.1:${sitesPort}; keepalive 256; }
      ${hosts.map(serverOf).join('\n')}
    }`;
}
