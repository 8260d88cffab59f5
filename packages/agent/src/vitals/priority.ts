/** An agent that waits for a core reports longer times, so it asks to be served first. It needs little of one. */
import { setPriority } from 'node:os';

/** On Linux, three times the weight of other processes. The systemd units allow it with `LimitNICE`. */
const NICE = -5;

/** Reading the access logs of a flood may take a whole core, which the web server beside it needs more. */
export function raisePriority({ logs }: { readonly logs: readonly unknown[] }): void {
  if (logs.length > 0) return;
  try {
    setPriority(NICE);
  } catch {
    // It takes root, or a limit that allows it.
  }
}
