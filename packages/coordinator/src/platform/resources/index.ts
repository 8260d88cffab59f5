/** What all resources of a monitors file share. Each feature describes its own in `resource.ts`. */
export { auditedFields, differenceOf, type View } from './difference.ts';
export { attempt, requireNoFaults } from './faults.ts';
export { mayWrite, ownerAfter, ownerOf, prunes, type Ownership } from './ownership.ts';
export type {
  AnyResource,
  AnyStored,
  Applying,
  Assigned,
  PlanRun,
  Resource,
  Run,
  Selecting,
  Storage,
  Writing,
} from './resource.ts';
export { Section } from './section.ts';
export { removeOne, selectOne, validateOne, writeOne } from './single.ts';
