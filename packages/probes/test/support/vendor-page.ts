/** Checks of type `vendor` against a local page. */
import { startStatusPage } from '@trustmonitor/testkit/targets';
import { randomUUID } from 'node:crypto';
import type { Attempt } from '../../src/index.ts';
import { probeAt, using, type Options } from './probing.ts';

export const read = (
  url: string,
  components: string[] = [],
  { vendorRegions = [], ...options }: Options & { vendorRegions?: string[] } = {},
) =>
  probeAt({ type: 'vendor', url, components, vendorRegions, retries: undefined as never }, options);

/** Each has an address of its own, because ports are used again and pages are remembered. */
export async function serve(files: Record<string, unknown>, path = '/incidents') {
  const page = await using(startStatusPage(files));
  const origin = page.url;
  return Object.assign(page, {
    origin,
    url: `${origin}${path}/${randomUUID()}?utm_source=mail#top`,
  });
}

export const verdictOf = ({ outcome, warnings }: Attempt) =>
  warnings.length > 0 ? 'degraded' : outcome;
export const sentenceOf = ({ findings }: Attempt) => findings?.[0]?.detail;
