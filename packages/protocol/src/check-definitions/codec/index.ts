/**
 * The codec between a `CheckDefinition`, which is signed, stored and sent, and the `Check` that it means.
 *
 * Released agents and verifiers refuse a type or field that they do not know, so some settings were spelled with those
 * that they do know: a composite is signed as a heartbeat with a period of 0. Only this folder knows these spellings,
 * and `check-columns.ts` of the coordinator for SQL. Their list is closed: a new meaning gets a new field.
 */
export { decodeAssertion, encodeAssertion } from './assertions.ts';
export type { DecodedBrowser, StepRules } from './browser.ts';
export { decodeAs, decodeCheck, encodeCheck, type Decoded } from './check.ts';
export {
  DEGRADED_COMPOSITE_MS,
  describeSubject,
  isCompositeSubject,
  type CompositeCheck,
} from './composite.ts';
export { listTargetFields, spellOut } from './changes.ts';
export {
  DEFAULT_MAX_REDIRECTS,
  type DecodedHttp,
  type DecodedJourney,
  type DecodedStep,
  type RequestSettings,
} from './requests.ts';
export { locateArguments, type ServiceCheck, type ServiceSettings } from './service.ts';
export { LAYOUTS, listSpellings, SPELLINGS } from './spellings.ts';
export {
  BUILT_IN_PLUGINS,
  BUILT_IN_PREFIX,
  builtInPlugin,
  decodeType,
  hasBuiltInName,
  readSignedType,
  type ServiceType,
} from './types.ts';
export { MAX_COMPONENTS, type VendorChoice } from './vendor.ts';
