/** The client of the HTTP API. Routes that only one command uses are written in that command. */
import {
  route,
  type Address,
  type Answer,
  type Entry,
  type ListPath,
  type PathWith,
  type QueryOf,
  type RequestBody,
} from '@trustmonitor/client';
import {
  AgentResource,
  ChangeResource,
  CheckEvent,
  HealthResource,
  IncidentDetail,
  IncidentResource,
  isTrustMonitorError,
  JoinTokenResource,
  LOGIN_PREFIX,
  MonitorResource,
  PageOf,
  PlanResult,
  RegionResource,
  RoundResource,
  SignInCode,
  Slug,
  Strict,
  SystemResource,
  TrustMonitorError,
  type CheckInput,
  type PlanInput,
  type ResourceKind,
  type SignedRing,
  type DescribedKind,
} from '@trustmonitor/protocol';
import { LogClient } from './log-client.ts';
import type { Settings } from '../settings.ts';
import Type from 'typebox';
import { answerParser } from './answers.ts';
import { locateApi, type ApiLocation, type ApiOptions } from './locate.ts';
import { streamLines } from './stream.ts';
import { transportTo, type ApiRequest, type Query, type Transport } from './transport.ts';

/** The API's largest page size. */
const PAGE_SIZE = 200;

// During an upgrade, a coordinator of the previous release may answer, and it sends no `id`.
const AgentAnswer = Type.Omit(AgentResource, ['id']);
const RegionAnswer = Type.Omit(RegionResource, ['id']);

type Schema = Parameters<typeof answerParser>[0];
type Parsed<S extends Schema> = ReturnType<ReturnType<typeof answerParser<S>>['parse']>;

type Extras = Pick<ApiRequest, 'ifMatch' | 'onEtag' | 'onGaps' | 'signal'>;

type ListQuery = Query & { readonly limit?: number };

/** The schema that parses an answer. It must accept what the API's document says of that answer. */
type SchemaOf<Documented, S extends Schema> = [Documented] extends [Parsed<S>] ? S : never;

/** Connects to the API given by the flags, the environment or the local stack. */
export async function connectApi(options: ApiOptions, settings: Settings): Promise<ApiClient> {
  return new ApiClient(await locateApi(options, settings));
}

/** Methods throw the API's coded error, `api.unreachable`, or `message.malformed`. */
export class ApiClient {
  readonly #location: ApiLocation;
  readonly #send: Transport;

  constructor(location: ApiLocation, send: Transport = transportTo(location)) {
    this.#location = location;
    this.#send = send;
  }

  bytes<P extends PathWith<'get'>>(
    path: Address<P>,
    onWarning?: ApiRequest['onWarning'],
  ): Promise<Uint8Array> {
    return this.#send({ method: 'GET', path, onWarning });
  }

  get<P extends PathWith<'get'>, S extends Schema>(
    path: Address<P>,
    schema: S & SchemaOf<Answer<P>, S>,
    query?: QueryOf<P> & Query,
    extras?: Extras,
  ): Promise<Parsed<S>> {
    return this.#request<S>({ method: 'GET', path, query, ...extras }, schema);
  }

  post<P extends PathWith<'post'>, S extends Schema>(
    path: Address<P>,
    schema: S & SchemaOf<Answer<P, 'post'>, S>,
    body?: RequestBody<P, 'post'>,
    extras?: Extras,
  ): Promise<Parsed<S>> {
    return this.#request<S>({ method: 'POST', path, body, ...extras }, schema);
  }

  put<P extends PathWith<'put'>, S extends Schema>(
    path: Address<P>,
    schema: S & SchemaOf<Answer<P, 'put'>, S>,
    body: RequestBody<P, 'put'>,
    extras?: Extras,
  ): Promise<Parsed<S>> {
    return this.#request<S>({ method: 'PUT', path, body, ...extras }, schema);
  }

  patch<P extends PathWith<'patch'>, S extends Schema>(
    path: Address<P>,
    schema: S & SchemaOf<Answer<P, 'patch'>, S>,
    body: RequestBody<P, 'patch'>,
  ): Promise<Parsed<S>> {
    return this.#request<S>({ method: 'PATCH', path, body }, schema);
  }

  async delete<P extends PathWith<'delete'>>(path: Address<P>, extras?: Extras): Promise<void> {
    await this.#send({ method: 'DELETE', path, ...extras });
  }

  /** Follows the cursor until the last page, or until it has `limit` entries. */
  list<P extends ListPath, S extends Schema>(
    path: Address<P>,
    schema: S & SchemaOf<Entry<P>, S>,
    query?: QueryOf<P> & ListQuery,
  ): Promise<Parsed<S>[]> {
    return this.#list<S>(path, schema, query);
  }

  /** The stored entries of a monitors file's section, at the path that its description names. */
  async section(
    { path, shown, isSingle }: Pick<DescribedKind, 'path' | 'shown' | 'isSingle'>,
    query?: Query,
  ): Promise<unknown[]> {
    return isSingle
      ? [await this.#request({ method: 'GET', path }, shown)]
      : this.#list(path, shown, query);
  }

  /** One entry of such a section. Some routes leave out the owner that their list has. */
  entry({ path }: ResourceKind, id: string): Promise<object> {
    return this.#request(
      { method: 'GET', path: `${path}/${encodeURIComponent(id)}` },
      Strict({ id: Slug }),
    );
  }

  /** True only if the server says that there is nothing at this path. Never throws. */
  lacks(path: string): Promise<boolean> {
    return this.#send({ method: 'HEAD', path }).then(
      () => false,
      (error: unknown) => isTrustMonitorError(error, 'not_found'),
    );
  }

  /** A request to a route that a resource's description names. */
  described(request: ApiRequest, schema: Schema): Promise<unknown> {
    return this.#request(request, schema);
  }

  async deleteDescribed(request: Pick<ApiRequest, 'path' | 'query' | 'onGaps'>): Promise<void> {
    await this.#send({ method: 'DELETE', ...request });
  }

  async #list<S extends Schema>(
    path: string,
    schema: S,
    { limit = Infinity, ...filter }: ListQuery = {},
  ): Promise<Parsed<S>[]> {
    const entries: unknown[] = [];
    let cursor: string | undefined;
    do {
      const query = { ...filter, limit: Math.min(PAGE_SIZE, limit - entries.length), cursor };
      const page = await this.#request({ method: 'GET', path, query }, PageOf<Schema>(schema));
      entries.push(...page.data);
      cursor = page.nextCursor ?? undefined;
    } while (cursor !== undefined && entries.length < limit);
    return entries as Parsed<S>[];
  }

  /** Runs a check once and streams its events. */
  async *check(body: CheckInput): AsyncGenerator<CheckEvent> {
    const parser = answerParser(CheckEvent);
    const accept = 'application/x-ndjson';
    const path = route('/v1/checks', {});
    const lines = streamLines(this.#location, { method: 'POST', path, body, accept });
    for await (const line of lines) yield parser.parseJson(line, 'a step of the check');
  }

  /** `path` is that of one resource of a monitors file. */
  changes(path: string, query?: ListQuery): Promise<ChangeResource[]> {
    return this.#list(`${path}/changes`, ChangeResource, query);
  }

  async restore(path: string, spec: object): Promise<void> {
    await this.#send({ method: 'PUT', path, body: spec });
  }

  monitors(): Promise<MonitorResource[]> {
    return this.list('/v1/monitors', MonitorResource);
  }

  rounds(monitor: string, query: { readonly limit: number }): Promise<RoundResource[]> {
    return this.list(route('/v1/monitors/{id}/rounds', { id: monitor }), RoundResource, query);
  }

  /** Newest first. */
  incidents(query: QueryOf<'/v1/incidents'> & ListQuery): Promise<IncidentResource[]> {
    return this.list('/v1/incidents', IncidentResource, query);
  }

  incident(id: string): Promise<IncidentDetail> {
    return this.get(route('/v1/incidents/{id}', { id }), IncidentDetail);
  }

  evidence(
    id: string,
    format: QueryOf<'/v1/incidents/{id}/evidence'>['format'],
    onWarning?: ApiRequest['onWarning'],
  ): Promise<Uint8Array> {
    return this.bytes(route('/v1/incidents/{id}/evidence', { id, format }), onWarning);
  }

  async agents(): Promise<AgentResource[]> {
    const agents = await this.list('/v1/agents', AgentAnswer);
    return agents.map((one) => ({ id: one.agent, ...one }));
  }

  /** Including the empty ones. */
  async allRegions(): Promise<RegionResource[]> {
    const regions = await this.list('/v1/regions', RegionAnswer);
    return regions.map((one) => ({ id: one.region, ...one }));
  }

  /** Those that vote. */
  async regions(): Promise<RegionResource[]> {
    return (await this.allRegions()).filter(({ empty }) => empty !== true);
  }

  invite(body: RequestBody<'/v1/agents/join-tokens', 'post'>): Promise<JoinTokenResource> {
    return this.post('/v1/agents/join-tokens', JoinTokenResource, body);
  }

  keyRings(): Promise<SignedRing[]> {
    return new LogClient(this.#send).keyRings();
  }

  /** `replays`: it also tries the edits on the past, which takes up to two seconds. */
  plan(body: PlanInput, { replays = false } = {}): Promise<PlanResult> {
    const path = route('/v1/plan', replays ? {} : { replay: false });
    return this.#request({ method: 'POST', path, body }, PlanResult);
  }

  apply(body: PlanInput): Promise<PlanResult> {
    return this.#request({ method: 'POST', path: route('/v1/apply', {}), body }, PlanResult);
  }

  /** A short-lived, one-time console link that signs in with this token's permissions. */
  async signInLink(): Promise<string> {
    const { url, token, publicUrl = url.origin + url.pathname } = this.#location;
    const home = `${publicUrl.replace(/\/+$/, '')}/`;
    // A person who has logged in through the browser signs in there as usual.
    if (token?.startsWith(LOGIN_PREFIX) === true) return home;
    return `${home}#sign-in=${(await this.post('/v1/session/codes', SignInCode)).code}`;
  }

  system(): Promise<SystemResource> {
    return this.get('/v1/system', SystemResource);
  }

  /** `api` leaves out what depends on agents. */
  readiness(scope?: 'api'): Promise<HealthResource> {
    const path = scope === undefined ? '/readyz' : `/readyz?scope=${scope}`;
    return this.#request({ method: 'GET', path, expect: [503] }, HealthResource);
  }

  async #request<S extends Schema>(request: ApiRequest, schema: S): Promise<Parsed<S>> {
    const { path } = request;
    const text = new TextDecoder().decode(await this.#send(request));
    try {
      return answerParser(schema).parseJson(text, `the answer of ${path}`);
    } catch (cause) {
      if (!isTrustMonitorError(cause, 'message.malformed')) throw cause;
      const hint = 'The server may be older than this command: upgrade the coordinator first.';
      const { code, parts, where = path, fields } = cause;
      throw new TrustMonitorError(code, parts, { where, fields, hint, cause });
    }
  }
}

/** Null if the coordinator does not respond. Health checks need no token. */
export function readinessAt(url: string, scope?: 'api'): Promise<HealthResource | null> {
  return new ApiClient({ url: new URL(url), token: null }).readiness(scope).catch(() => null);
}
