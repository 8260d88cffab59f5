/** A section of a monitors file may stand under its name, or under the one that it had before. */
import { RESOURCE_KINDS, type ResourceKind } from '@trustmonitor/protocol';

export const listSectionNames = ({ section, formerSection }: ResourceKind): string[] =>
  formerSection === undefined ? [section] : [section, formerSection];

/** The kind of resource under a top-level key. */
export const findKindUnder = (key = ''): ResourceKind | undefined =>
  RESOURCE_KINDS.find((kind) => listSectionNames(kind).includes(key));
