import { join } from 'node:path';
import { hasApt, unpackPackages, type Wanted } from '../debian.ts';
import { cached } from './cache.ts';
import type { NatsSource } from './source.ts';

const fromPackage = (wanted: Wanted): NatsSource => ({
  name: 'the Debian or Ubuntu package',
  async get(context) {
    if (!(await hasApt(context.env))) return { found: false, reason: 'no apt-get and dpkg here' };
    return cached(context.cacheDir, 'debian', async (folder) => {
      const unpacked = await unpackPackages(wanted, folder, context);
      return typeof unpacked === 'string' ? join(unpacked, 'usr/sbin/nats-server') : unpacked;
    });
  },
});

export const fromDebian = fromPackage({ name: 'nats-server' });
export const fromCurrentDebian = fromPackage({ name: 'nats-server', needsCurrentLists: true });
