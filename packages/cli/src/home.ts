import { homedir } from 'node:os';

/** Falls back to `/`, as container engines do: Node.js throws for a user without a home. */
export function homeFolder(): string {
  try {
    return homedir();
  } catch {
    return '/';
  }
}
