/** The `provider` block, and the requests that are made with it. */
import {
  ERROR_CATALOGUE,
  isTrustMonitorError,
  OwnerName,
  SLO_KIND,
  Strict,
  TrustMonitorError,
  type ErrorCode,
  type GapResource,
  type MonitorChange,
  type PlanInput,
  type ResourceKind,
  type SloChange,
} from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { connectApi, type ApiClient } from '../platform/api/client.ts';
import type { Settings } from '../platform/settings.ts';
import type { Input } from './values.ts';

const text = (description: string) => Type.Optional(Type.String({ minLength: 1, description }));

export const ProviderConfig = Strict({
  url: text('The address of the server. Default: TM_URL, or the stack in TM_DATA_DIR.'),
  token: text('An API token. Default: TM_TOKEN, or the content of TM_TOKEN_FILE.'),
  owner: Type.Optional(OwnerName),
  takeOver: Type.Optional(
    Type.Boolean({ description: 'Take imported resources over from other owners.' }),
  ),
});
type ProviderConfig = Static<typeof ProviderConfig>;

const SET_URL = 'Set url in the provider block, or TM_URL, to the address of a running server.';
const SET_TOKEN = 'Set token in the provider block, or TM_TOKEN, to a valid API token.';
/** In place of the hints that name flags. */
const HINTS: Partial<Record<ErrorCode, string>> = {
  'stack.not_running': SET_URL,
  'api.unreachable': SET_URL,
  'auth.missing': SET_TOKEN,
  'auth.refused': SET_TOKEN,
};

/** Whether the server objects to the resource itself, rather than to the caller. */
export const isObjection = (error: unknown): error is TrustMonitorError =>
  isTrustMonitorError(error) && [409, 422].includes(ERROR_CATALOGUE[error.code].http);

export class Session {
  readonly owner: string;
  readonly takesOver: boolean;
  /** The API paths of what this run creates. */
  readonly created = new Set<string>();
  readonly #connect: () => Promise<ApiClient>;
  #api: Promise<ApiClient> | undefined;

  constructor(
    { url, token, owner = 'terraform', takeOver = false }: ProviderConfig,
    settings: Settings,
  ) {
    this.owner = owner;
    this.takesOver = takeOver;
    this.#connect = () =>
      connectApi({ url }, { ...settings, apiToken: token?.trim() ?? settings.apiToken });
  }

  /** What applying it would do, for any owner. Null if the server ignores it, like a window in the past. */
  async preview(kind: ResourceKind, input: Input): Promise<MonitorChange | null> {
    const body = { ...this.#asFile(kind, input), keepOwners: true };
    const { changes, slos = [], resources = [] } = await this.#call((api) => api.plan(body));
    const [change]: SloChange[] = [...changes, ...slos, ...resources];
    // The change of an SLO names its owner only if that is another.
    return change === undefined ? null : { previousOwner: this.owner, ...change };
  }

  /** The gaps in who is notified that writing it, and nothing else, would open. */
  async foreseeGaps(kind: ResourceKind, input: Input): Promise<GapResource[]> {
    const body = { ...this.#asFile(kind, input), keepOwners: true };
    return (await this.#call((api) => api.plan(body))).gaps ?? [];
  }

  /** Returns the gaps in who is notified that it has opened. */
  async write(kind: ResourceKind, input: Input): Promise<GapResource[]> {
    const { gaps = [] } = await this.#call((api) =>
      api.apply({ ...this.#asFile(kind, input), takeOver: this.takesOver }),
    );
    return gaps;
  }

  show(kind: ResourceKind, id: string): Promise<object | null> {
    return this.#call((api) => api.entry(kind, id)).catch(nullIfMissing);
  }

  /** Returns the gaps that it has opened, in words. */
  async delete(kind: ResourceKind, id: string): Promise<string[]> {
    const gaps: string[] = [];
    // Only an SLO is protected from everybody but its owner.
    const query = kind === SLO_KIND ? { owner: this.owner } : {};
    await this.#call((api) => api.deleteEntry(kind, id, query, (text) => gaps.push(text))).catch(
      nullIfMissing,
    );
    return gaps;
  }

  #asFile({ planKey }: ResourceKind, input: Input): PlanInput {
    return { owner: this.owner, monitors: [], [planKey]: [input] };
  }

  async #call<T>(request: (api: ApiClient) => Promise<T>): Promise<T> {
    try {
      return await request(await (this.#api ??= this.#connect()));
    } catch (cause) {
      if (!isTrustMonitorError(cause) || HINTS[cause.code] === undefined) throw cause;
      throw new TrustMonitorError(cause.code, cause.message, { hint: HINTS[cause.code], cause });
    }
  }
}

function nullIfMissing(error: unknown): null {
  if (isTrustMonitorError(error, 'not_found')) return null;
  throw error;
}
