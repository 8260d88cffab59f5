/** What `trustmonitor-agent browser on` installs: the runner's files, and the units that start it as another user. */
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { locateInProgram } from './program.ts';

const RUNNER = 'dist/browser/runner/';

/** The texts of the runner's files, by their path in `packages/probes` of a release. */
export async function readRunnerFiles(): Promise<Record<string, string>> {
  const folder = locateInProgram('packages/probes');
  const below = await readdir(join(folder, RUNNER), { recursive: true });
  const files: Record<string, string> = {};
  for (const path of ['package.json', ...below.map((name) => RUNNER + name)]) {
    const file = join(folder, path);
    if ((await stat(file)).isFile()) files[path] = await readFile(file, 'utf8');
  }
  return files;
}

/** The agent's own unit forbids namespaces and cannot change its user, so systemd starts a runner for each connection. */
export const BROWSER_SOCKET = `[Unit]
Description=TrustMonitor browser
Before=trustmonitor-agent.service

[Socket]
ListenStream=/run/trustmonitor-browser.sock
SocketGroup=trustmonitor-browser
SocketMode=0660
Accept=yes

[Install]
WantedBy=sockets.target
`;

/** Nothing here may cover a part of `/proc`, or the browser's namespace could not mount its own. */
export const BROWSER_SERVICE = `[Unit]
Description=TrustMonitor browser runner
CollectMode=inactive-or-failed

[Service]
ExecStart="@BASE@/current/node" --max-old-space-size=256 "@BASE@/current/packages/probes/${RUNNER}main.js" @PROGRAMS@
User=trustmonitor-browser
NoNewPrivileges=yes
PrivateNetwork=yes
ProtectSystem=strict
ProtectHome=yes
TemporaryFileSystem=/tmp:mode=1777 /run /var/lib
InaccessiblePaths=-@SETTINGS@
# Above TM_BROWSER_MEMORY_MB, which the runner enforces with a reason.
MemoryMax=50%
OOMPolicy=continue
`;
