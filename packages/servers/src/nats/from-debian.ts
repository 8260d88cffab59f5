import { join } from 'node:path';
import { hasApt, unpackPackages } from '../debian.ts';
import { cached } from './cache.ts';
import type { NatsSource } from './source.ts';

export const fromDebian: NatsSource = {
  name: 'the Debian or Ubuntu package',
  async get(context) {
    if (!(await hasApt(context.env))) return { found: false, reason: 'no apt-get and dpkg here' };
    return cached(context.cacheDir, 'debian', async (folder) => {
      const unpacked = await unpackPackages({ name: 'nats-server' }, folder, context);
      return typeof unpacked === 'string' ? join(unpacked, 'usr/sbin/nats-server') : unpacked;
    });
  },
};
