/** Reads a list page by page. */
import type { Connection } from './events.ts';
import type { components } from './openapi.ts';
import { appendQuery, type Address, type Entry, type ListPath, type QueryOf } from './routes.ts';

type Problem = components['schemas']['Problem'];

/** The most that a page holds. */
const PAGE_SIZE = 200;

/** `problem` is null if something else has answered, such as a proxy. */
export class ListRefused extends Error {
  override readonly name = 'ListRefused';
  readonly status: number;
  readonly problem: Problem | null;

  constructor(status: number, problem: Problem | null) {
    super(`HTTP ${status} ${problem?.detail ?? ''}`.trim());
    this.status = status;
    this.problem = problem;
  }
}

export async function* listEntries<P extends ListPath>(
  { baseUrl, headers, fetch }: Connection<(request: Request) => Promise<Response>>,
  address: Address<P>,
  query?: QueryOf<P>,
): AsyncGenerator<Entry<P>> {
  const url = new URL(baseUrl + address);
  appendQuery(url.searchParams, Object.entries(query ?? {}));
  if (!url.searchParams.has('limit')) url.searchParams.set('limit', String(PAGE_SIZE));
  for (;;) {
    const response = await fetch(new Request(url, { headers }));
    if (!response.ok) {
      const problem = (await response.json().catch(() => null)) as Problem | null;
      throw new ListRefused(response.status, problem);
    }
    const page = (await response.json()) as { data: Entry<P>[]; nextCursor: string | null };
    yield* page.data;
    if (page.nextCursor === null) return;
    url.searchParams.set('cursor', page.nextCursor);
  }
}
