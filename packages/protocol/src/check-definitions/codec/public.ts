/** What the package exports of the codec. */
export {
  BUILT_IN_PLUGINS,
  BUILT_IN_PREFIX,
  decodeAs,
  decodeAssertion,
  decodeCheck,
  decodeType,
  DEFAULT_MAX_REDIRECTS,
  DEGRADED_COMPOSITE_MS,
  describeSubject,
  encodeCheck,
  isCompositeSubject,
  LAYOUTS,
  listSpellings,
  listTargetFields,
  readSignedType,
  SPELLINGS,
  spellOut,
  type StepRules,
  type VendorChoice,
} from './index.ts';
export * from './released.ts';
