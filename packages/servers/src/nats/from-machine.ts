import { TrustMonitorError } from '@trustmonitor/protocol';
import { onPath } from '../run-command.ts';
import { inspectBinary, isNewEnough, natsServerVersion, OLDEST_NATS_SERVER } from './version.ts';
import type { NatsSource } from './source.ts';

/** An explicit setting, so an unusable binary is an error rather than skipped. */
export const fromSetting: NatsSource = {
  name: 'TM_NATS_SERVER',
  async get({ env }) {
    const path = env['TM_NATS_SERVER'];
    if (path === undefined || path === '') return { found: false, reason: 'not set' };
    const result = await inspectBinary(path);
    if (result.found) return result;
    throw new TrustMonitorError('nats.not_found', result.reason, {
      where: 'TM_NATS_SERVER',
      hint: `set TM_NATS_SERVER to a nats-server ${OLDEST_NATS_SERVER} or newer, or unset it`,
    });
  },
};

/** Logs and skips a version that is too old. */
export const fromPath: NatsSource = {
  name: 'nats-server on PATH',
  async get({ env, log }) {
    const path = await onPath('nats-server', env);
    if (path === undefined) return { found: false, reason: 'none there' };
    const version = await natsServerVersion(path);
    if (version === undefined) return { found: false, reason: `${path} does not run` };
    if (!isNewEnough(version)) {
      const reason = `${path} is ${version}, older than ${OLDEST_NATS_SERVER}`;
      log(`not using ${reason}`);
      return { found: false, reason };
    }
    return { found: true, path, version };
  },
};
