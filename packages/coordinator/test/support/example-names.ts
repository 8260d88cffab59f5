/**
 * A coordinator connects to its public addresses to read their certificates. In tests those end in
 * `.example`, which does not exist (RFC 2606), so the question need not leave this machine.
 */
import dns from 'node:dns';

dns.lookup = new Proxy(dns.lookup, {
  apply(lookup, self, args: unknown[]) {
    const [name, answer] = [String(args[0]), args.at(-1) as (error: Error) => void];
    if (!name.endsWith('.example')) return Reflect.apply(lookup, self, args) as unknown;
    const error = Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND' });
    process.nextTick(answer, error);
    return undefined;
  },
});
