/**
 * A real local OpenID provider without passwords: the test chooses who signs in.
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import Provider, { type Configuration } from 'oidc-provider';
import { listen } from '../targets/target.ts';

export const CLIENT = { id: 'trustmonitor', secret: 'a secret of the test' } as const;
const SCOPE = 'openid email profile groups offline_access';

type ClientAuth = 'client_secret_basic' | 'client_secret_post';

export interface IdentityProvider {
  readonly issuer: string;
  /** Sets the claims of the next user to sign in, identified by `sub`. */
  become(sub: string, claims: Readonly<Record<string, unknown>>): void;
  /** Refuses their refresh tokens, until `become` names them again. */
  disable(sub: string): void;
  close(): Promise<void>;
}

/**
 * `redirectUris` is read on the first request. The provider uses `localhost`, which browsers treat as a
 * different site from `127.0.0.1`.
 * `clientAuth` is the registered method. The other one is rejected as in Authelia, although the library
 * accepts both.
 */
export async function startIdentityProvider(
  redirectUris: readonly string[],
  clientAuth: ClientAuth = 'client_secret_basic',
): Promise<IdentityProvider> {
  const server = createServer();
  const listener = await listen(server, 'localhost');
  const issuer = `http://${listener.host}:${listener.port}`;
  const people = new Map<string, Readonly<Record<string, unknown>>>();
  const disabled = new Set<string>();
  const now = { sub: 'nobody' };
  let made: Provider | null = null;
  server.on('request', (request, response) => {
    made ??= new Provider(issuer, configurationOf(redirectUris, people, disabled, clientAuth));
    if (request.url === '/token' && clientAuthOf(request) !== clientAuth) {
      response.writeHead(401, { 'content-type': 'application/json' });
      response.end(JSON.stringify({ error: 'invalid_client' }));
      return;
    }
    // The library grants offline access only after a prompt for consent, which most providers do not ask for.
    request.url = request.url?.replace(/^\/auth\?.*offline_access.*/, '$&&prompt=consent');
    const isPerson = request.url?.startsWith('/interaction/') === true;
    if (isPerson) void vouch(made, now.sub, request, response);
    else void made.callback()(request, response);
  });
  return {
    issuer,
    disable: (sub) => void disabled.add(sub),
    become: (sub, claims) => {
      disabled.delete(sub);
      people.set(sub, claims);
      now.sub = sub;
    },
    close: () => listener.close(),
  };
}

function clientAuthOf({ headers }: IncomingMessage): ClientAuth {
  const isBasic = headers.authorization?.startsWith('Basic ') === true;
  return isBasic ? 'client_secret_basic' : 'client_secret_post';
}

async function vouch(
  provider: Provider,
  accountId: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  // Forget the previous session, so that another user can sign in.
  await provider.interactionFinished(request, response, {
    login: { accountId, remember: false },
    consent: {},
  });
}

function configurationOf(
  redirectUris: readonly string[],
  people: ReadonlyMap<string, Readonly<Record<string, unknown>>>,
  disabled: ReadonlySet<string>,
  clientAuth: ClientAuth,
): Configuration {
  return {
    clients: [
      {
        client_id: CLIENT.id,
        client_secret: CLIENT.secret,
        grant_types: ['authorization_code', 'refresh_token'],
        redirect_uris: [...redirectUris],
        token_endpoint_auth_method: clientAuth,
      },
    ],
    claims: {
      openid: ['sub'],
      email: ['email', 'email_verified', 'xms_edov'],
      profile: ['name'],
      groups: ['groups'],
    },
    cookies: { keys: ['signs the cookies of a test'] },
    features: { devInteractions: { enabled: false } },
    interactions: { url: (_context, { uid }) => `/interaction/${uid}` },
    pkce: { required: () => true },
    // Set explicitly to avoid the library's console warnings.
    ttl: {
      AccessToken: 600,
      Grant: 3_600,
      IdToken: 600,
      RefreshToken: 3_600,
      Interaction: 600,
      Session: 600,
    },
    findAccount: (_context, sub) =>
      disabled.has(sub)
        ? undefined
        : { accountId: sub, claims: () => ({ sub, ...people.get(sub) }) },
    rotateRefreshToken: true,
    // Skip the consent prompt.
    loadExistingGrant: async ({ oidc }) => {
      const { client, session } = oidc;
      const grant = new oidc.provider.Grant({
        clientId: client?.clientId ?? '',
        accountId: session?.accountId ?? '',
      });
      grant.addOIDCScope(SCOPE);
      await grant.save();
      return grant;
    },
  };
}
