/** Gives each definition to the part of the codec that knows its type. */
import type { BrowserCheck } from '../browser-schema.ts';
import type { CheckCommon } from '../common.ts';
import type { HeartbeatCheck } from '../heartbeat.ts';
import type { HttpCheck } from '../http-schema.ts';
import type { JourneyCheck } from '../journey-schema.ts';
import type { PluginCheck } from '../plugin.ts';
import {
  decodeAssertions,
  encodeAssertions,
  type DecodedCommon,
  type WithAssertions,
} from './assertions.ts';
import { decodeBrowser, encodeBrowser, type DecodedBrowser } from './browser.ts';
import { decodeComposite, encodeComposite, type CompositeCheck } from './composite.ts';
import {
  decodeHttp,
  decodeJourney,
  encodeHttp,
  encodeJourney,
  type DecodedHttp,
  type DecodedJourney,
} from './requests.ts';
import { decodeService, encodeService, type ServiceCheck } from './service.ts';
import { decodeType, isServiceType, type ServiceType } from './types.ts';
import { decodeVendor, encodeVendor, type VendorCheck } from './vendor.ts';

/** What a definition of each signed type can mean. Any other type has no spelling but its assertions. */
interface Meanings {
  http: DecodedHttp;
  journey: DecodedJourney;
  browser: DecodedBrowser;
  heartbeat: WithAssertions<HeartbeatCheck> | CompositeCheck;
  plugin: WithAssertions<PluginCheck> | VendorCheck | ServiceCheck;
}

/** What a check of each type with a spelling is signed as. */
interface Definitions extends Record<ServiceType | 'vendor', PluginCheck> {
  http: HttpCheck;
  journey: JourneyCheck;
  browser: BrowserCheck;
  composite: HeartbeatCheck;
}

type AnyDefinition = CheckCommon & { readonly type: string };
type AnyCheck = DecodedCommon & { readonly type: string };

type Meaning<D extends AnyDefinition> = D extends { type: infer T extends keyof Meanings }
  ? Meanings[T]
  : WithAssertions<D>;

/** `rule` can be read without asking for the type first. Only a composite has one. */
export type Decoded<D extends AnyDefinition> = Meaning<D> & Partial<Pick<CompositeCheck, 'rule'>>;

type Encoded<C extends AnyCheck> = C extends { type: infer T extends keyof Definitions }
  ? Definitions[T]
  : Omit<C, 'assertions'> & Pick<CheckCommon, 'assertions'>;

/** What a definition means. It accepts everything that the schema does. */
export function decodeCheck<D extends AnyDefinition>(definition: D): Decoded<D>;
export function decodeCheck(definition: AnyDefinition): AnyCheck {
  const type = decodeType(definition);
  if (type === 'http') return decodeHttp(definition as HttpCheck);
  if (type === 'journey') return decodeJourney(definition as JourneyCheck);
  if (type === 'browser') return decodeBrowser(definition as BrowserCheck);
  if (type === 'composite') return decodeComposite(definition as HeartbeatCheck);
  if (type === 'vendor') return decodeVendor(definition as PluginCheck);
  if (isServiceType(type)) return decodeService(type, definition as PluginCheck);
  return decodeAssertions(definition);
}

/** For code that a registry has chosen by the type. Throws for a definition of another type. */
export function decodeAs<T extends 'vendor' | ServiceType>(
  type: T,
  definition: PluginCheck,
): T extends 'vendor' ? VendorCheck : ServiceCheck;
export function decodeAs(type: string, definition: PluginCheck): AnyCheck {
  const check = decodeCheck(definition);
  if (check.type !== type) throw new Error(`a check of type ${check.type} is not of type ${type}`);
  return check;
}

/**
 * The definition to sign. After `decodeCheck`, it has the bytes that any release gave it. A made-up definition may not,
 * so hash a definition as it arrived. Throws `input.invalid` for settings that the signed form has no room for.
 */
export function encodeCheck<const C extends AnyCheck>(check: C): Encoded<C>;
export function encodeCheck(check: AnyCheck): AnyDefinition {
  const { type } = check;
  if (type === 'http') return encodeHttp(check as DecodedHttp);
  if (type === 'journey') return encodeJourney(check as DecodedJourney);
  if (type === 'browser') return encodeBrowser(check as DecodedBrowser);
  if (type === 'composite') return encodeComposite(check as CompositeCheck);
  if (type === 'vendor') return encodeVendor(check as VendorCheck);
  if (isServiceType(type)) return encodeService(check as ServiceCheck);
  return encodeAssertions(check);
}
