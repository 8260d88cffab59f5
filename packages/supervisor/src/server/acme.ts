/** Orders a certificate by ACME (RFC 8555), with the http-01 challenge. */
import { outbound } from '@trustmonitor/outbound';
import acme from 'acme-client';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { ensureSecretFile } from '@trustmonitor/cli-base/data-folder/files';

export interface AcmeSettings {
  readonly directoryUrl: string;
  /** Receives the CA's requests to port 80. Open only during an order. */
  readonly port: number;
}

interface Order extends AcmeSettings {
  readonly host: string;
  /** PEM of the key to certify. */
  readonly key: string;
  readonly accountKeyFile: string;
}

const REQUEST_LIMIT_MS = 15_000;

/** Returns the chain as PEM. Rejects with the CA's error. */
export async function orderCertificate(order: Order): Promise<string> {
  // The caller retries. The library's own retries take over a minute, and lose the reason of a failed connection.
  acme.axios.interceptors.request.clear();
  acme.axios.interceptors.response.clear();
  acme.axios.defaults.timeout = REQUEST_LIMIT_MS;
  // The agents choose the proxy.
  acme.axios.defaults.proxy = false;
  acme.axios.defaults.httpAgent ??= outbound.nodeAgent('http:');
  acme.axios.defaults.httpsAgent ??= outbound.nodeAgent('https:');
  const answers = new Map<string, string>();
  const server = createServer(({ url = '' }, response) => {
    const answer = answers.get(url);
    response.writeHead(answer === undefined ? 404 : 200).end(answer);
  }).unref();
  await once(server.listen(order.port), 'listening');
  try {
    const client = new acme.Client({
      directoryUrl: order.directoryUrl,
      accountKey: await ensureSecretFile(order.accountKeyFile, newAccountKey),
      backoffMin: 500,
      backoffMax: 10_000,
      backoffAttempts: 15,
    });
    await signIn(client);
    const [, csr] = await acme.crypto.createCsr({ altNames: [order.host] }, order.key);
    return await client.auto({
      csr,
      challengePriority: ['http-01'],
      // Behind NAT a server often cannot reach its own public address.
      skipChallengeVerification: true,
      challengeCreateFn: (_authorization, { token }, answer) =>
        Promise.resolve(answers.set(`/.well-known/acme-challenge/${token}`, answer)),
      challengeRemoveFn: () => Promise.resolve(),
    });
  } finally {
    server.close().closeAllConnections();
  }
}

/** For an existing account the library sends an empty update, which a CA may reject. */
async function signIn(client: acme.Client): Promise<void> {
  await client.createAccount({ termsOfServiceAgreed: true }).catch((error: unknown) => {
    try {
      client.getAccountUrl();
    } catch {
      throw error;
    }
  });
}

const newAccountKey = async () => (await acme.crypto.createPrivateEcdsaKey()).toString();
