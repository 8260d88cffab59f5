/** Reads and writes the routing for the list of channels. */
import type { Channel } from '@trustmonitor/protocol';
import { get, getVersioned, putVersioned } from '../api/client.ts';
import { isUnrouted, withAllChannels } from './default-rule.ts';

export async function listUnrouted(
  all: readonly Channel[],
  signal: AbortSignal,
): Promise<string[]> {
  const { spec } = await get('/v1/routing', signal);
  return all.filter((channel) => isUnrouted(channel, spec)).map(({ id }) => id);
}

/** `before`: the channels before the new one. A team's channel in the list would lose the other teams' alerts. */
export async function routeNewChannel(before: readonly Channel[]): Promise<void> {
  const { value, etag } = await getVersioned('/v1/routing');
  const spec = withAllChannels(value.spec, before);
  if (spec === null) return;
  const teams = (await get('/v1/teams')).data;
  if (teams.every(({ channels }) => channels.length === 0))
    await putVersioned('/v1/routing', spec, etag);
}
