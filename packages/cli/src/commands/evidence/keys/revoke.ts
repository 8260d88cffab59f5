/** `trustmonitor keys revoke KEY` */
import { parseCheckpoint, parseNote } from '@trustmonitor/evidence';
import { TrustMonitorError, type RingKey } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { locatePublicApi } from '@trustmonitor/cli-base/api/locate';
import { transportTo } from '@trustmonitor/cli-base/api/transport';
import type { Context } from '@trustmonitor/cli-base/context';
import { positiveInteger } from '../../../platform/input/options.ts';
import { LogClient } from '@trustmonitor/cli-base/api/log-client';
import { changeRing } from './change.ts';
import { withRoot, type ChangeOptions } from './options.ts';

export function revokeCommand(context: Context): Command {
  // One id in 64 begins with a hyphen. A mistyped option is still refused, as a second argument.
  return withRoot(new Command('revoke'))
    .allowUnknownOption()
    .description('revoke a key (for agents, use agents delete)')
    .argument('<key>', 'its id, as `keys list` shows it, or a prefix of it')
    .option('--at-log-size <n>', 'from this log entry on (the newest checkpoint)', positiveInteger)
    .action(async (kid: string, options: ChangeOptions & { atLogSize?: number }) => {
      const key = await revokeKey(kid, options, context);
      context.terminal.say(
        `Revoked the ${key.role} key ${key.kid} from log entry ${key.revokedAtLogSize ?? '-'} on.`,
      );
    });
}

/** Throws `not_found`, or `config.invalid` for an ambiguous prefix or an unknown log size. */
async function revokeKey(
  prefix: string,
  options: ChangeOptions & { readonly atLogSize?: number },
  context: Context,
): Promise<RingKey> {
  const size = options.atLogSize ?? (await newestSize(options, context));
  let kid = prefix;
  const next = await changeRing(options, context, ({ ring: { ring } }) => {
    ({ kid } = find(ring.keys, prefix));
    const keys = ring.keys.map((key) =>
      key.kid === kid ? { ...key, revokedAtLogSize: size } : key,
    );
    return { ring: { ...ring, keys } };
  });
  // By its whole id: keys that were revoked earlier may share the prefix.
  return find(next.keys, kid, true);
}

function find(keys: readonly RingKey[], prefix: string, revoked = false): RingKey {
  const found = keys.filter(
    ({ kid, revokedAtLogSize }) =>
      kid.startsWith(prefix) && (revokedAtLogSize !== null) === revoked,
  );
  const [key] = found;
  if (key !== undefined && found.length === 1) return key;
  throw new TrustMonitorError(
    found.length === 0 ? 'not_found' : 'config.invalid',
    found.length === 0
      ? `no active key begins with ${prefix}`
      : `${found.length} keys begin with ${prefix}`,
    { hint: 'see `keys list`' },
  );
}

async function newestSize(options: ChangeOptions, { settings }: Context): Promise<number> {
  const location = await locatePublicApi(options, settings);
  if (location === null) {
    throw new TrustMonitorError('config.invalid', 'the size of the log is not known here', {
      where: '--at-log-size',
      hint: 'start the coordinator, name its API with --url, or give the size',
    });
  }
  const note = await new LogClient(transportTo(location)).checkpoint();
  return parseCheckpoint(parseNote(note).text).size;
}
