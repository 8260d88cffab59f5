/** Prepares generated files: secrets become variable references, and other text stays literal. */
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';

/** A secret, and the variable that its value is expected in. */
export interface NamedSecret {
  readonly monitor: string;
  readonly secret: string;
  readonly variable: string;
}

/** One variable for each secret: `SHOP_HTTP_AUTH_TOKEN`. */
export class SecretNames {
  readonly #taken = new Map<string, NamedSecret>();

  get given(): NamedSecret[] {
    return [...this.#taken.values()];
  }

  nameOf(monitor: string, secret: string): string {
    const plain = `${monitor}_${secret}`.toUpperCase().replace(/[^A-Z0-9]+/g, '_');
    const base = /^\d/.test(plain) ? `M_${plain}` : plain;
    let variable = base;
    for (let i = 2; this.#taken.has(variable); i++) variable = `${base}_${i}`;
    this.#taken.set(variable, { monitor, secret, variable });
    return variable;
  }
}

/** Escapes `${` in text, and replaces each `{ secretRef: NAME }` with the result of `secretOf`. */
export function escaped(
  value: unknown,
  secretOf?: (name: string) => unknown,
  saved: ReadonlySet<string> = new Set(),
): unknown {
  if (typeof value === 'string') {
    return value.replace(/\$\{(?:(\w+)\})?/g, (whole, name: string | undefined) =>
      name !== undefined && saved.has(name) ? whole : `$${whole}`,
    );
  }
  if (Array.isArray(value)) return value.map((item) => escaped(item, secretOf, saved));
  if (typeof value !== 'object' || value === null) return value;
  if ('secretRef' in value && secretOf !== undefined) return secretOf(String(value.secretRef));
  return Object.fromEntries(
    Object.entries(value).map(([name, member]) => [
      name,
      escaped(member, secretOf, name === 'steps' ? savedBy(member) : saved),
    ]),
  );
}

/** The variables saved by a journey's steps, which must not be escaped. */
function savedBy(steps: unknown): ReadonlySet<string> {
  const each = Array.isArray(steps) ? (steps as { readonly save?: object }[]) : [];
  return new Set(each.flatMap(({ save = {} }) => Object.keys(save)));
}

/** Lists the variables that a generated file needs. */
export function printSecretNames(
  lead: string,
  secrets: readonly NamedSecret[],
  terminal: Terminal,
): void {
  if (secrets.length > 0) terminal.say(`${lead} (or NAME_FILE) to plan or apply the file:`);
  for (const { variable, monitor, secret } of secrets) {
    terminal.say(`  ${variable}  ${terminal.paintStderr('dim', `${secret} of ${monitor}`)}`);
  }
}
