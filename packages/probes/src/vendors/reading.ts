/** What a feed says about a monitor's choice, and its words. */
import type { VendorChoice } from '@trustmonitor/protocol';
import { excerpt, ProbeFailure } from '../failure.ts';
import type { State } from './feed.ts';

export interface Reading {
  readonly state: State;
  /** `Payments reports: Elevated API errors, since 2026-01-30 03:20 UTC`. */
  readonly sentence: string;
  /** `API: partial outage`. */
  readonly statuses: readonly string[];
}

const MAX_NAME = 60;
const MAX_TITLE = 160;

export function describeNotice(title: string, sinceMs = NaN): string {
  const since = new Date(sinceMs);
  const time = Number.isNaN(since.getTime()) ? null : since.toISOString().slice(0, 16);
  return excerpt(title, MAX_TITLE) + (time === null ? '' : `, since ${time.replace('T', ' ')} UTC`);
}

/** `aside`: why `what` does not count, if the state is `operational`. */
export function describeReport(vendor: string, state: State, what?: string, aside?: string) {
  const subject = `${excerpt(vendor, MAX_NAME)} reports`;
  if (state === 'maintenance') return `${subject} maintenance${what ? `: ${what}` : ''}`;
  if (what === undefined) return `${subject} no problem`;
  return state === 'operational' && aside ? `${subject}, ${aside}: ${what}` : `${subject}: ${what}`;
}

export function refuseRegions({ regions }: VendorChoice): void {
  if (regions.length === 0) return;
  throw new ProbeFailure(
    'feed_unreadable',
    'the feed has no regions. Remove `vendorRegions`, and name under `components` what the page lists',
  );
}
