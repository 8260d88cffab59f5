export function transpile(root?: string): Promise<void>;
