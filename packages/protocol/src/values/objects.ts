export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const mapValues = <T, U>(
  fields: Readonly<Record<string, T>>,
  map: (value: T, name: string) => U,
): Record<string, U> =>
  Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, map(value, name)]));

export const pickBy = <T>(
  fields: Readonly<Record<string, T>>,
  isKept: (value: T, name: string) => boolean,
): Record<string, T> =>
  Object.fromEntries(Object.entries(fields).filter(([name, value]) => isKept(value, name)));
