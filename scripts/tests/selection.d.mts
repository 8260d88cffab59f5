export const MAIN: { hasFile: (file: string) => boolean };
