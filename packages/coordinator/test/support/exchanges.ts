/** The `http` blocks of a page in the manual: each request, and the response that is shown below it. */
import { expect } from 'vitest';
import type { ApiClient } from './api-client.ts';

interface Block {
  readonly first: string;
  readonly headers: readonly [string, string][];
  readonly body: string;
}

interface Exchange {
  readonly request: Block;
  readonly answer: Block;
}

export function listExchanges(page: string): Exchange[] {
  const blocks = [...page.matchAll(/```http\n([\s\S]*?)```/g)].map(([, block = '']) => {
    const [head = '', body = ''] = block.split('\n\n');
    const [first = '', ...lines] = head.trim().split('\n');
    const headers = lines.map((line) => line.split(/: (.*)/s).slice(0, 2) as [string, string]);
    return { first, headers, body: body.trim() };
  });
  return blocks.flatMap((request, i) =>
    request.first.startsWith('HTTP/') ? [] : { request, answer: blocks[i + 1]! },
  );
}

export async function expectExchange(api: ApiClient, { request, answer }: Exchange): Promise<void> {
  const [method = '', path = ''] = request.first.split(' ');
  const got = await api.call<object>(method, path, {
    headers: Object.fromEntries(request.headers),
    ...(request.body === '' ? {} : { raw: request.body }),
  });
  expect([`HTTP/1.1 ${got.status}`, got.text]).toEqual([answer.first, got.text]);
  for (const [name, value] of answer.headers) expect(got.headers.get(name)).toContain(value);
  expect(got.body).toMatchObject(JSON.parse(answer.body) as object);
}
