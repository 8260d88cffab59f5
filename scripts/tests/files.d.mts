// For vitest.config.ts and the runner's tests.
export function readSource(file: string): string;
export function listTestFiles(): string[];
export function startsServer(file: string): boolean;
