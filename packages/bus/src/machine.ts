import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';

/** Equal for processes on one machine, also in containers, which share the kernel's boot id. */
export function machineId(): string {
  let name;
  try {
    name = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
  } catch {
    name = hostname();
  }
  return hash('sha256', name, 'base64url').slice(0, 22);
}
