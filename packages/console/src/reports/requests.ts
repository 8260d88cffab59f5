/** Requests about reports. */
import { route, type PathWith, type Address } from '@trustmonitor/client';
import type { ReportPresentation, Sla, SlaResource } from '@trustmonitor/protocol';
import { ApiProblem, getOptional, hasStatus, remove, send, write } from '../api/client.ts';
import { save } from '../parts/downloadable.tsx';

/** A monitor or a group, and how its report is shown. */
export type Subject = ({ readonly monitor: string } | { readonly group: string }) &
  ReportPresentation;

/** Without what is empty or the default. */
export const presentationOf = (timezone = '', statusPage = ''): ReportPresentation => ({
  ...(timezone !== '' && timezone !== 'UTC' && { timezone }),
  ...(statusPage !== '' && { statusPage }),
});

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

const slaPath = (id: string) => route('/v1/monitors/{id}/sla', { id });

export async function readSla(monitor: string, signal?: AbortSignal): Promise<SlaResource | null> {
  try {
    return await getOptional(slaPath(monitor), signal);
  } catch (error) {
    if (hasStatus(error, 404)) return null;
    throw error;
  }
}

/** The terms and the monthly email are one resource, so each form changes its part of the newest. Null deletes it. */
export async function changeSla(
  monitor: string,
  change: (stored: Sla) => Sla | null,
): Promise<void> {
  const spec = change((await readSla(monitor))?.spec ?? { credits: [] });
  await (spec === null ? remove(slaPath(monitor)) : write('PUT', slaPath(monitor), spec));
}

export const hasTerms = ({ credits, minCoverage, agreedRevisions, keepResults }: Sla): boolean =>
  credits.length > 0 ||
  minCoverage !== undefined ||
  agreedRevisions !== undefined ||
  keepResults === true;
