import { notProtocol } from '../frame.ts';
import type { Wire } from '../wire.ts';

/** Null stands for a key that does not exist. */
export type Reply = { readonly value: Buffer | null } | { readonly error: string };

/** RESP2, of which these commands need only strings and errors. */
export async function ask(wire: Wire, command: readonly string[]): Promise<Reply> {
  send(wire, command);
  return readReply(wire);
}

/** Null if the user may not ask, or the server has no such setting. */
export async function askSetting(wire: Wire, name: string): Promise<string | null> {
  send(wire, ['CONFIG', 'GET', name]);
  if ((await wire.readLine()) !== '*2') return null;
  await readReply(wire);
  const reply = await readReply(wire);
  return 'value' in reply ? String(reply.value) : null;
}

function send(wire: Wire, command: readonly string[]): void {
  const parts = command.map((part) => `$${Buffer.byteLength(part)}\r\n${part}\r\n`);
  wire.send(Buffer.from(`*${command.length}\r\n${parts.join('')}`));
}

async function readReply(wire: Wire): Promise<Reply> {
  if (!'+-$'.includes((await wire.peek(1)).toString('latin1'))) throw notProtocol('Redis’s');
  const line = await wire.readLine();
  if (line.startsWith('-')) return { error: line.slice(1) };
  if (line === '+OK' || line === '+PONG') return { value: Buffer.from(line.slice(1)) };
  if (line === '$-1') return { value: null };
  if (!/^\$\d+$/.test(line)) throw notProtocol('Redis’s');
  return { value: (await wire.read(Number(line.slice(1)) + 2)).subarray(0, -2) };
}
