import {
  aboutField,
  describeInvalid,
  joinParts,
  REQUEST_PARTS,
  type ErrorText,
  type Problem,
} from '@trustmonitor/protocol';

/** Servers up to 0.10.0 send no `parts`. Their usual details are built from the first fault, and can be built again. */
export function readDetail({ title, detail, parts, errors }: Problem): ErrorText {
  if (parts !== undefined) return parts;
  const usual = errors
    .slice(0, 1)
    .flatMap((first) => [
      aboutField(first.pointer, first.detail),
      ...REQUEST_PARTS.map((what) => describeInvalid([first], what).parts),
    ]);
  return usual.find((text) => joinParts(text) === detail) ?? (detail || title);
}
