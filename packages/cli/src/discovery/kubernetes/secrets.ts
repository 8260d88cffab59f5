/**
 * Replaces each `secretKeyRef` of a Monitor object with the Secret's value, as a secret of the monitor.
 *
 * A monitor can send its secrets to any address. So it may refer only to Secrets of its own namespace, and only to
 * those with a name that the discoverer was given.
 */
import { fieldName, mayBeSecret, schemaAt, type Path } from '@trustmonitor/import/monitors-file';
import { isObject, MONITOR_KIND, parserOf, Strict } from '@trustmonitor/protocol';
import { isUtf8 } from 'node:buffer';
import Type from 'typebox';
import { hasStatus, type Endpoint } from '../endpoint.ts';
import type { Deployed } from '../source.ts';

export const DEFAULT_SECRET = 'trustmonitor-credentials';

export const SecretKeyRef = Strict({
  name: Type.String({ description: 'A Secret in the same namespace.' }),
  key: Type.String({ description: 'The key in its data.' }),
});
const reference = parserOf(Strict({ secretKeyRef: SecretKeyRef }));

/** Its data in base64, or why it cannot be read. */
type Secret = Readonly<Record<string, string>> | string;

/** For one pass, in which it reads each Secret once. */
export class SecretReader {
  readonly #cluster: Endpoint;
  readonly #names: readonly string[];
  readonly #secrets = new Map<string, Secret>();

  constructor(cluster: Endpoint, names: readonly string[]) {
    this.#cluster = cluster;
    this.#names = names;
  }

  async resolve(spec: object, namespace: string): Promise<Pick<Deployed, 'spec' | 'faults'>> {
    const faults: string[] = [];
    const visit = async (value: unknown, path: Path): Promise<unknown> => {
      if (typeof value !== 'object' || value === null) return value;
      if (isObject(value) && 'secretKeyRef' in value) {
        const read = await this.#readValue(value, path, namespace);
        if (typeof read === 'string') faults.push(`spec.${fieldName(path)}: ${read}`);
        return read;
      }
      const entries: [string, unknown][] = [];
      for (const [key, member] of Object.entries(value))
        entries.push([key, await visit(member, [...path, key])]);
      return Array.isArray(value)
        ? entries.map(([, member]) => member)
        : Object.fromEntries(entries);
    };
    return { spec: (await visit(spec, [])) as Record<string, unknown>, faults };
  }

  /** Returns the fault as a text. */
  async #readValue(
    value: object,
    path: Path,
    namespace: string,
  ): Promise<{ secret: string } | string> {
    if (!mayBeSecret(schemaAt(MONITOR_KIND.input, path))) return 'cannot hold a secret';
    if (!reference.check(value)) return 'write { secretKeyRef: { name: SECRET, key: KEY } }';
    const { name, key } = value.secretKeyRef;
    if (!this.#names.includes(name))
      return `may refer only to ${this.#names.join(', ')}; add ${name} to discovery.secrets, or to --secret`;
    const address = `/api/v1/namespaces/${namespace}/secrets/${encodeURIComponent(name)}`;
    const data = this.#secrets.get(address) ?? (await this.#readSecret(address));
    this.#secrets.set(address, data);
    if (typeof data === 'string') return `the Secret ${name} ${data}`;
    const bytes = Buffer.from(Object.hasOwn(data, key) ? (data[key] ?? '') : '', 'base64');
    if (bytes.length === 0) return `the Secret ${name} has no value for ${key}`;
    return isUtf8(bytes)
      ? { secret: bytes.toString() }
      : `${key} of the Secret ${name} is not text`;
  }

  async #readSecret(address: string): Promise<Secret> {
    try {
      return ((await this.#cluster.json(address)) as { data?: Record<string, string> }).data ?? {};
    } catch (error) {
      if (hasStatus(error, 404)) return 'does not exist';
      if (hasStatus(error, 403)) return 'cannot be read: allow the discoverer to get it';
      throw error;
    }
  }
}
