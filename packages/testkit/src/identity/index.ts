/**
 * A real OpenID provider on this machine. It asks nobody for a password: the visitor is who the test
 * says that they are.
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import Provider, { type Configuration } from 'oidc-provider';
import { listen } from '../targets/target.ts';

export const CLIENT = { id: 'trustmonitor', secret: 'a secret of the test' } as const;
const SCOPE = 'openid email profile groups';

type ClientAuth = 'client_secret_basic' | 'client_secret_post';

export interface IdentityProvider {
  readonly issuer: string;
  /** The next visitor is this person, with these claims; their name is `sub`. */
  become(sub: string, claims: Readonly<Record<string, unknown>>): void;
  close(): Promise<void>;
}

/**
 * `redirectUris`: where it may send browsers back to, as they are when the first one comes. By
 * `localhost`: to a browser that is another site than `127.0.0.1`, as a provider is.
 * `clientAuth`: how the client is registered. The other way is refused, as Authelia does; the library
 * itself takes both.
 */
export async function startIdentityProvider(
  redirectUris: readonly string[],
  clientAuth: ClientAuth = 'client_secret_basic',
): Promise<IdentityProvider> {
  const server = createServer();
  const listener = await listen(server, 'localhost');
  const issuer = `http://${listener.host}:${listener.port}`;
  const people = new Map<string, Readonly<Record<string, unknown>>>();
  const now = { sub: 'nobody' };
  let made: Provider | null = null;
  server.on('request', (request, response) => {
    made ??= new Provider(issuer, configurationOf(redirectUris, people, clientAuth));
    if (request.url === '/token' && clientAuthOf(request) !== clientAuth) {
      response.writeHead(401, { 'content-type': 'application/json' });
      response.end(JSON.stringify({ error: 'invalid_client' }));
      return;
    }
    const isPerson = request.url?.startsWith('/interaction/') === true;
    if (isPerson) void vouch(made, now.sub, request, response);
    else void made.callback()(request, response);
  });
  return {
    issuer,
    become: (sub, claims) => {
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
  // The last visitor is forgotten: the next one may be somebody else.
  await provider.interactionFinished(request, response, { login: { accountId, remember: false } });
}

function configurationOf(
  redirectUris: readonly string[],
  people: ReadonlyMap<string, Readonly<Record<string, unknown>>>,
  clientAuth: ClientAuth,
): Configuration {
  return {
    clients: [
      {
        client_id: CLIENT.id,
        client_secret: CLIENT.secret,
        redirect_uris: [...redirectUris],
        token_endpoint_auth_method: clientAuth,
      },
    ],
    claims: {
      openid: ['sub'],
      email: ['email', 'email_verified'],
      profile: ['name'],
      groups: ['groups'],
    },
    cookies: { keys: ['signs the cookies of a test'] },
    features: { devInteractions: { enabled: false } },
    interactions: { url: (_context, { uid }) => `/interaction/${uid}` },
    pkce: { required: () => true },
    // Said, or it says on the console that they should be.
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    findAccount: (_context, sub) => ({
      accountId: sub,
      claims: () => ({ sub, ...people.get(sub) }),
    }),
    // Nobody is asked whether the client may know who they are.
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
