/** Requests about reports. */
import type { PathWith, Address } from '@trustmonitor/client';
import { ApiProblem, send } from '../api/client.ts';
import { save } from '../parts/downloadable.tsx';

/** A monitor or a group. */
export type Subject = { readonly monitor: string } | { readonly group: string };

const WITNESS_ATTEMPTS = 30;
const RETRY_MS = 700;

/** Witnesses cosign a new report within a second or two. */
export async function whenWitnessed<T>(request: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await request();
    } catch (error) {
      const isPending = error instanceof ApiProblem && error.code === 'evidence.pending';
      if (!isPending || attempt === WITNESS_ATTEMPTS) throw error;
      await new Promise((resolve) => window.setTimeout(resolve, RETRY_MS));
    }
  }
}

export async function download(path: Address<PathWith<'get'>>): Promise<void> {
  const response = await whenWitnessed(() => send('GET', path));
  const [, name = 'report'] =
    /filename="([^"]+)"/.exec(response.headers.get('content-disposition') ?? '') ?? [];
  save(await response.blob(), name);
}
