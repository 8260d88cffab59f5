/** What all resources of a monitors file share. Each feature describes its own in `resource.ts`. */
export { auditedFields, type View } from './difference.ts';
export { attempt, requireNoFaults } from './faults.ts';
export { mayWrite, ownerAfter, ownerOf, prunes, type Ownership } from './ownership.ts';
export type { AnyResource, Applying, Resource, Run } from './resource.ts';
export { Section } from './section.ts';
