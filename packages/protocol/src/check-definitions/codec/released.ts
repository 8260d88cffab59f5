/** Readers of single spellings, which releases have exported. Our own code calls `decodeCheck`, and `npm run deps` holds that. */
import type { Assertion, Comparison } from '../../assertions/assertion.ts';
import type { BrowserCheck } from '../browser-schema.ts';
import type { CheckCommon, RetryPolicy, SentHeaders } from '../common.ts';
import type { CompositeRule } from '../composite-rule.ts';
import type { PluginCheck } from '../plugin.ts';
import { decodeAssertion } from './assertions.ts';
import { decodeBrowser, type StepRules } from './browser.ts';
import { decodeRule } from './composite.ts';
import { decodeLimit, DEFAULT_MAX_REDIRECTS, hasCacheHeader } from './requests.ts';
import { builtInPlugin, decodeType } from './types.ts';
import { decodeVendor, type VendorCheck } from './vendor.ts';

export const isComposite = (check: object): boolean =>
  'heartbeat' in check && decodeType({ ...check, type: 'heartbeat' }) === 'composite';

export const readCompositeRule = (check: Pick<CheckCommon, 'assertions'>): CompositeRule | null =>
  isComposite(check) ? decodeRule(check.assertions) : null;

export const VENDOR_PLUGIN = builtInPlugin('vendor');

export const readVendorPage = (check: PluginCheck): VendorCheck['vendor'] =>
  decodeVendor(check).vendor;

export const isAboutUrl = (assertion: Assertion): boolean =>
  decodeAssertion(assertion).subject === 'url';

export const isAboutText = (assertion: Assertion): boolean =>
  decodeAssertion(assertion).subject === 'text';

export interface HeaderNumber {
  readonly name: string;
  readonly op: Comparison;
  readonly digits: string;
}

export function readHeaderNumber(assertion: Assertion): HeaderNumber | null {
  const decoded = decodeAssertion(assertion);
  if (decoded.subject !== 'number') return null;
  return { name: decoded.name, op: decoded.op, digits: decoded.digits };
}

export const readHeaderName = (assertion: Assertion): string | null =>
  assertion.subject === 'header' ? (readHeaderNumber(assertion)?.name ?? assertion.name) : null;

export const bypassesCache = (http: { readonly headers: SentHeaders }): boolean =>
  hasCacheHeader(http);

export const redirectLimitOf = (request: {
  readonly retries: RetryPolicy;
  readonly http: { readonly maxRedirects: number };
}): number => decodeLimit(request.http.maxRedirects, request.retries) ?? DEFAULT_MAX_REDIRECTS;

export function readBrowserRules(check: BrowserCheck) {
  const { mask, block = [], device, steps } = decodeBrowser(check).browser;
  const rules = steps.map(({ optional, popup, waitMs }): StepRules => ({
    ...(optional && { optional }),
    ...(popup && { popup }),
    ...(waitMs !== undefined && { waitMs }),
  }));
  return { mask, block, isPhone: device === 'phone', steps: rules };
}
