/** The `provider` block, and the requests that are made with it. */
import {
  ERROR_CATALOGUE,
  isTrustMonitorError,
  OwnerName,
  Strict,
  TrustMonitorError,
  type ErrorCode,
} from '@trustmonitor/protocol';
import { randomBytes } from 'node:crypto';
import Type, { type Static } from 'typebox';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Settings } from '@trustmonitor/cli-base/settings';
import type { Run } from './run.ts';

const text = (description: string) => Type.Optional(Type.String({ minLength: 1, description }));

export const ProviderConfig = Strict({
  url: text('The address of the server. Default: TM_URL, or the stack in TM_DATA_DIR.'),
  token: text('An API token. Default: TM_TOKEN, or the content of TM_TOKEN_FILE.'),
  rootPassphrase: text('The passphrase of the root key on the server, for changes of regions.'),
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
  /** The one in the provider block. */
  readonly namedOwner: string | undefined;
  /** The owner of what this run creates. Terraform does not name the workspace, so the default is random. */
  readonly owner: string;
  readonly takesOver: boolean;
  /** For the body of a request that the root signs. */
  readonly signing: { readonly passphrase?: string };
  readonly run: Run;
  readonly #connect: () => Promise<ApiClient>;
  #api: Promise<ApiClient> | undefined;
  #turn: Promise<unknown> = Promise.resolve();

  constructor(
    { url, token, rootPassphrase, owner, takeOver = false }: ProviderConfig,
    settings: Settings,
    run: Run,
  ) {
    this.namedOwner = owner;
    this.owner = owner ?? `terraform/${randomBytes(4).toString('hex')}`;
    this.takesOver = takeOver;
    this.signing = rootPassphrase === undefined ? {} : { passphrase: rootPassphrase };
    this.run = run;
    this.#connect = () =>
      connectApi({ url }, { ...settings, apiToken: token?.trim() ?? settings.apiToken });
  }

  async call<T>(request: (api: ApiClient) => Promise<T>): Promise<T> {
    try {
      return await request(await (this.#api ??= this.#connect()));
    } catch (cause) {
      if (!isTrustMonitorError(cause) || HINTS[cause.code] === undefined) throw cause;
      throw new TrustMonitorError(cause.code, cause.message, { hint: HINTS[cause.code], cause });
    }
  }

  /** For writes that would conflict with each other. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(work);
    this.#turn = done.catch(() => undefined);
    return done;
  }
}

export function nullIfMissing(error: unknown): null {
  if (isTrustMonitorError(error, 'not_found')) return null;
  throw error;
}
