/** A port that is written into `host`, as in `mail.example:993`. */
import type { TargetInput } from './input.ts';

/** Null without a port. An IPv6 address has one only after its brackets. */
export function splitHost(text: string): { readonly host: string; readonly port: number } | null {
  const [, host, digits] = /^([^:]+|\[.*\]):(\d+)$/.exec(text) ?? [];
  return host === undefined ? null : { host, port: Number(digits) };
}

/** Moves it to `port`, unless that says otherwise: see `monitors/target-flaws.ts`. */
export function withPortOfHost<T extends TargetInput>(input: T): T {
  const split = splitHost(input.host ?? '');
  if (split === null || split.port < 1 || split.port > 65_535) return input;
  return (input.port ?? split.port) === split.port ? { ...input, ...split } : input;
}
