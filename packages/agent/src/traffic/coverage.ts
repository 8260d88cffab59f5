/** Finds the settings of a log's sources that its lines give no effect. */
import { isIP } from 'node:net';
import type { Route } from './floods/client.ts';
import type { LineReader, LoggedRequest } from './lines/request.ts';
import type { LogGroup, LogSource } from './settings.ts';

/** A canary gets few requests, and a proxy's own health checks forward no address, so a few prove nothing. */
const ENOUGH_REQUESTS = 100;

/** Whether a setting of `fields` found its field. A line without a status is not read at all. */
const FOUND = {
  time: ({ atMs }: LoggedRequest) => atMs !== null,
  duration: ({ durationUs }: LoggedRequest) => durationUs !== null,
  address: ({ address }: LoggedRequest) => address !== null,
  path: ({ path }: LoggedRequest) => path !== null,
} as const;

export const NO_ADDRESS =
  'the lines have no client address: log $remote_addr, or name its field in `fields: { address: NAME }`';

export const lacksField = (name: string, read: LineReader): string =>
  read.whyMissing?.(name) ??
  `the lines have no field ${name} by name: give their \`format\`, or log ${name}="$${name}" or such a JSON key`;

interface Need {
  readonly problem: string;
  readonly isMet: (request: LoggedRequest, source: LogSource | null, route: Route) => boolean;
  /** Whether enough was read to say so. */
  readonly isDue?: (enough: number) => boolean;
}

export class Coverage {
  /** Those that no line has met yet. */
  #needs: Need[];
  #requests = 0;
  #fromProxies = 0;

  constructor(sources: LogGroup, read: LineReader) {
    this.#needs = [
      ...sources.flatMap((source, index) =>
        this.#matchNeeds(source, sources.slice(0, index), read),
      ),
      ...sources.flatMap(fieldNeeds),
      ...(sources.some(({ trustedProxies }) => trustedProxies.length > 0)
        ? this.#proxyNeeds()
        : []),
    ];
  }

  add(request: LoggedRequest, source: LogSource | null, route: Route): void {
    this.#requests += 1;
    this.#fromProxies += Number(route.isFromProxy);
    if (this.#needs.length === 0) return;
    this.#needs = this.#needs.filter(({ isMet }) => !isMet(request, source, route));
  }

  /** `isWhole`: no more lines will come, so even a few decide. */
  problems(isWhole: boolean): string[] {
    if (this.#requests === 0) return [];
    const enough = isWhole ? 1 : ENOUGH_REQUESTS;
    return this.#needs.filter(({ isDue }) => isDue?.(enough) ?? true).map(({ problem }) => problem);
  }

  #matchNeeds(source: LogSource, earlier: readonly LogSource[], read: LineReader): Need[] {
    const subject = `stage ${source.stage} of ${source.service} gets no requests`;
    if (earlier.some(({ match }) => match.length === 0)) {
      const problem = `${subject}, because an earlier entry of its log has no \`match\` and takes them all: put that one last`;
      return [{ problem, isMet: () => false }];
    }
    if (source.match.length === 0) return [];
    const fields = source.match.map(([name]): Need => ({
      problem: `${subject}, because ${lacksField(name, read)}`,
      isMet: (request) => request.field(name) !== null,
    }));
    const wanted = source.match.map(([name, texts]) => `${name} ${texts.join(' or ')}`);
    const values: Need = {
      problem: `${subject}, because no line so far has ${wanted.join(' and ')}`,
      isMet: (_request, matched) => matched === source,
      isDue: (enough) =>
        this.#requests >= enough && !fields.some((need) => this.#needs.includes(need)),
    };
    return [...fields, values];
  }

  #proxyNeeds(): Need[] {
    return [
      {
        problem:
          'trustedProxies is set, but the log names no forwarded address, so all clients count as the proxy: add X-Forwarded-For to the log format',
        isMet: (_request, _source, { isForwarded }) => isForwarded,
        isDue: (enough) => this.#fromProxies >= enough,
      },
      {
        problem: 'trustedProxies is set, but no request so far came from one of its addresses',
        isMet: (_request, _source, { isFromProxy }) => isFromProxy,
        isDue: (enough) => this.#requests >= enough,
      },
    ];
  }
}

function fieldNeeds({ service, fields, ban }: LogSource): Need[] {
  const named = (Object.keys(FOUND) as (keyof typeof FOUND)[]).flatMap((key) => {
    const problem = `fields.${key} of ${service} matches nothing: the lines have no such value in ${fields[key] ?? ''}`;
    return fields[key] === undefined ? [] : { problem, isMet: FOUND[key] };
  });
  const address: Need = {
    problem: `ban of ${service} can ban nobody, because ${NO_ADDRESS}`,
    isMet: (_request, _source, { client }) => isIP(client ?? '') !== 0,
  };
  return ban === null ? named : [...named, address];
}
