// The image's HEALTHCHECK: healthy while the API can serve requests. It does not ask whether monitors are being
// checked, because proxies drop an unhealthy container, and the console is where people see why they are not.
import { existsSync, readFileSync } from 'node:fs';
import { get } from 'node:http';
import process from 'node:process';

const stackFile = `${process.env.TM_DATA_DIR}/stack.json`;

function fail(reason) {
  process.stdout.write(`${reason}\n`);
  process.exit(1);
}

if (existsSync(stackFile)) {
  const { apiUrl } = JSON.parse(readFileSync(stackFile, 'utf8'));
  get(
    `${apiUrl}/readyz?scope=api`,
    { agent: false, signal: AbortSignal.timeout(8_000) },
    (response) => {
      process.exitCode = response.statusCode === 200 ? 0 : 1;
      response.pipe(process.stdout);
    },
  ).on('error', ({ message }) => fail(message));
} else if (readFileSync('/proc/1/cmdline', 'utf8').split('\0').includes('up')) {
  fail('the server has not started');
}
// Any other command, such as `agent`, has no API: its container ends when it fails.
