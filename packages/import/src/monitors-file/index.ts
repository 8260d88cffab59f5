/** Reads TrustMonitor's own monitors files, for the command line and the console. */
export { SourceDocument } from './document.ts';
export { duplicates } from './duplicates.ts';
export { type Fault, formatFault } from './fault.ts';
export {
  type Checks,
  type Environment,
  MAX_NAMED_FILE_BYTES,
  type ReadFile,
  type Select,
} from './host.ts';
export { type BodyOrigin, type Loaded, type LoadedMonitors, readMonitorsFiles } from './load.ts';
export { LOGO_FIELDS, PAGE_FILE_FIELDS, logoUrlOf, readPageFile } from './page-files.ts';
export { parseSource } from './parse-source.ts';
export {
  describePublished,
  isChanged,
  isUncertain,
  listOtherChanges,
  nameMonitors,
  summarise,
  takenFrom,
  withMovedOwners,
} from './plan-words.ts';
export { type Path, at, fieldName, parsePointer } from './pointer.ts';
export { publishedSchema } from './published-schema.ts';
export {
  type SchemaNode,
  branchesOf,
  knownKeys,
  mayBeSecret,
  memberOf,
  schemaAt,
} from './schema-node.ts';
export { API_VERSION, checkItem, checkTopLevel, readDefaults, readSection } from './sections.ts';
export { faultsOfRefusal } from './server-faults.ts';
export { coerceTypes } from './types-wanted.ts';
export { needsQuotes } from './invisible.ts';
