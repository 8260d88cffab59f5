/** Drains regions and agents for planned work: see `fleet/regions/drain.ts`. */
import {
  DrainInput,
  DrainResource,
  Slug,
  Strict,
  formatTimestamp,
  isPush,
} from '@trustmonitor/protocol';
import { drain, undrain, type Drainable, reviewDrain } from '../../../fleet/regions/drain.ts';
import type { Drain } from '../../../fleet/drains/drains-table.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { notFound, found } from '../../../platform/runtime/input-errors.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

const KINDS = [
  {
    kind: 'region',
    noun: 'a region',
    tag: 'network',
    find: regionOf,
    description:
      'It stays a member of every round and abstains, so the quorum is unchanged. Unless forced, ' +
      'the request is refused if a monitor could not reach a verdict without it.',
  },
  {
    kind: 'agent',
    noun: 'an agent',
    tag: 'agents',
    find: agentOf,
    description:
      'The agent learns of it with its next keepalive, and sets `confirmed` with the one after. ' +
      'Unless forced, the request is refused if no other agent of its region is online.',
  },
];

export function drainRoutes(app: Router, context: ApiContext): void {
  const { clock, drains } = context;
  for (const { kind, noun, tag, find, description } of KINDS) {
    const api = endpoints(app, tag);
    const url = `/v1/${kind}s/:${kind}/drain`;
    const Path = Strict({ [kind]: Slug });

    api.put(url, {
      scope: 'agents:write',
      summary: `Drain ${noun} for planned work`,
      description,
      params: Path,
      body: DrainInput,
      response: { 200: DrainResource },
      review: ({ params }) => reviewDrain(find(params[kind] ?? '', context), context, clock()),
      handler: async ({ params, body, actor }) => {
        const target = find(params[kind] ?? '', context);
        const drained = await drain(target, body, actor, context, clock());
        // The other coordinators see it within seconds; this one need not wait.
        await drains.look();
        return showDrain(drained);
      },
    });

    api.delete(url, {
      scope: 'agents:write',
      summary: `Undrain ${noun}`,
      params: Path,
      review: ({ params }) =>
        describeAct('Undrain', kind, params[kind] ?? '', ['It runs checks again.']),
      handler: async ({ params, actor }) => {
        await undrain(find(params[kind] ?? '', context), actor, context, clock());
        await drains.look();
      },
    });
  }
}

function regionOf(region: string, { keyRings }: ApiContext): Drainable {
  const regions = [...keyRings.members, ...(keyRings.ring.document.delegation?.regions ?? [])];
  if (regions.some((one) => one.region === region && !isPush(one))) {
    return { kind: 'region', name: region, region };
  }
  throw notFound(`region ${region}`);
}

function agentOf(agent: string, { keyRings }: ApiContext): Drainable {
  const keys = keyRings.ring.trustedKeysOf('agent-vote').filter((key) => !isPush(key));
  const region = found(keys.find((key) => key.agent === agent)?.region, `agent ${agent}`);
  return { kind: 'agent', name: agent, region };
}

export function showDrain({ sinceMs, by, reason }: Drain): DrainResource {
  return { since: formatTimestamp(sinceMs), by, reason };
}
