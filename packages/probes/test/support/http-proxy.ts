/** An HTTP proxy on loopback: forwards requests and opens tunnels, as RFC 9110 describes them. */
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import net from 'node:net';
import { listen, type Target } from '@trustmonitor/testkit/targets';

export interface HttpProxyServer extends Target {
  readonly url: string;
  /** Method and target of each request that it let through. */
  readonly seen: string[];
}

/** With `login` (`user:password`), it requires authentication. */
export async function startHttpProxy(login?: string): Promise<HttpProxyServer> {
  const seen: string[] = [];
  const isKnown = ({ headers }: IncomingMessage): boolean =>
    login === undefined ||
    headers['proxy-authorization'] === `Basic ${Buffer.from(login).toString('base64')}`;

  const forward = (request: IncomingMessage, response: ServerResponse): void => {
    if (!isKnown(request)) {
      response.writeHead(407, { 'proxy-authenticate': 'Basic realm="proxy"' }).end();
      return;
    }
    seen.push(`${request.method} ${request.url}`);
    const headers = { ...request.headers };
    delete headers['proxy-authorization'];
    const onwards = http.request(request.url!, { method: request.method!, headers }, (answer) => {
      response.writeHead(answer.statusCode!, answer.headers);
      answer.pipe(response);
    });
    onwards.on('error', () => response.writeHead(502).end());
    request.pipe(onwards);
  };
  const server = http.createServer(forward);
  server.on('connect', (request: IncomingMessage, client: net.Socket) => {
    client.on('error', () => undefined);
    if (!isKnown(request)) {
      client.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
      return;
    }
    seen.push(`CONNECT ${request.url}`);
    const [, host = '', port = ''] = /^(.*):(\d+)$/.exec(request.url ?? '') ?? [];
    const upstream = net.connect(Number(port), host, () => {
      client.write('HTTP/1.1 200 Connection established\r\n\r\n');
      upstream.pipe(client).pipe(upstream);
    });
    upstream.on('error', () => client.end('HTTP/1.1 502 Bad Gateway\r\n\r\n'));
    client.on('close', () => upstream.destroy());
  });
  const target = await listen(server);
  return {
    host: target.host,
    port: target.port,
    close: () => target.close(),
    get connections() {
      return target.connections;
    },
    url: `http://${target.host}:${target.port}`,
    seen,
  };
}
