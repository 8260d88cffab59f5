/** Lazy loading of code chunks. */

/** Chunk names change with each build, so after an upgrade an open page may request a missing one. */
export async function loadPart<T>(load: () => Promise<T>): Promise<T> {
  try {
    return await load();
  } catch (cause) {
    throw new Error(
      'A part of this page could not be loaded. The server may have been upgraded meanwhile: reload the page.',
      { cause },
    );
  }
}

/** The file format needs the schemas and the YAML library, which are larger than any page. */
export const loadFileFormat = () => loadPart(() => import('../model/written.ts'));
