/** A target that serves each response at a separate path. */
import { createServer, type OutgoingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';

export type Answer = readonly [status: number, body: string, headers?: OutgoingHttpHeaders];

export async function startTarget(answers: readonly Answer[]) {
  const server = createServer((request, response) => {
    const [status = 404, body = '', headers = {}] = answers[Number(request.url?.slice(1))] ?? [];
    response.writeHead(status, { 'content-type': 'text/plain', ...headers });
    response.end(body);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  return {
    urlOf: (i: number) => `http://127.0.0.1:${port}/${i}`,
    close: () => new Promise((resolve) => server.close(resolve)),
  };
}
