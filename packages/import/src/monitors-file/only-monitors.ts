/** Narrows a monitors file to what its checks need. */
import { MONITOR_KIND, RESOURCE_KINDS } from '@trustmonitor/protocol';
import { isMap, isNode, visit, type Document } from 'yaml';

/** A section with an anchor stays, because a monitor may refer to it. */
export function dropOtherSections({ contents }: Document): void {
  if (!isMap(contents)) return;
  const names = RESOURCE_KINDS.filter((kind) => kind !== MONITOR_KIND).map(
    ({ section }) => section,
  );
  for (const name of names) if (!hasAnchor(contents.get(name))) contents.delete(name);
}

function hasAnchor(section: unknown): boolean {
  let isFound = false;
  if (isNode(section))
    visit(section, { Value: (_key, { anchor }) => void (isFound ||= anchor !== undefined) });
  return isFound;
}
