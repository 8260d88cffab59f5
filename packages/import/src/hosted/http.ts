/** Converts a hosted service's HTTP request to a monitor's `url` and `http`. */
import { concealUrl, login, sentHeaders } from '../credentials.ts';
import { given, orNull, type Fields } from '../values.ts';

export interface Request {
  readonly url: string;
  readonly method: string | null;
  readonly headers: readonly (readonly [name: string, value: unknown])[];
  readonly body?: string | null;
  /** For basic authentication. */
  readonly username?: string | null;
  /** Any other `http.auth`. */
  readonly auth?: Fields | null;
  readonly isFollowing: boolean;
  readonly isVerifying: boolean;
  readonly ipFamily?: string | null;
  readonly proxy?: Fields | null;
}

export function httpInput(request: Request): Fields {
  const method = request.method?.toUpperCase() ?? 'GET';
  const http = given({
    method: method === 'GET' ? null : method,
    headers: orNull(sentHeaders(request.headers)),
    body: request.body,
    auth: request.username ? { basic: login(request.username) } : request.auth,
    followRedirects: request.isFollowing ? null : false,
    ipFamily: request.ipFamily?.toLowerCase(),
    tls: request.isVerifying ? null : { verify: false },
    proxy: request.proxy,
  });
  return concealUrl({ url: request.url, ...given({ http: orNull(http) }) });
}
