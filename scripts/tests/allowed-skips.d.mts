export const ALLOWED_SKIPS: Readonly<Record<string, readonly string[]>>;
