/**
 * Released verifiers call an unknown type invalid. So later types are signed as plugins that agents have built in,
 * under these names.
 */
export const BUILT_IN_PREFIX = 'trustmonitor-';

export const builtInPlugin = (type: string): string => BUILT_IN_PREFIX + type;
