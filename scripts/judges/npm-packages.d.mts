export const WORKERD: string;
export function installNpmPackage(spec: string): Promise<string>;
