export const RELEASES: Readonly<Record<string, string>>;
export const PREVIOUS: string;
export const PREVIOUS_CHECKOUT: string;
export function installPreviousRelease(): Promise<string | null>;
