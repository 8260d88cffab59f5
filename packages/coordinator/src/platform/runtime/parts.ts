/** Rows per statement: few enough not to block the process. */
const PART = 500;

export function partsOf<T>(all: readonly T[]): T[][] {
  const count = Math.ceil(all.length / PART);
  return Array.from({ length: count }, (_, i) => all.slice(i * PART, (i + 1) * PART));
}
