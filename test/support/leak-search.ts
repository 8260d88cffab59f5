/** Plants secrets, captures output, and searches the output for the secrets. */
import { randomBytes } from 'node:crypto';
import { readFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';

/** The secret as plain text and in Base64 at each alignment. */
const formsOf = (secret: string): string[] => [
  secret,
  ...[0, 1, 2].map((offset) => {
    const text = Buffer.from('-'.repeat(offset) + secret).toString('base64');
    return text.slice(offset === 0 ? 0 : 4, -4);
  }),
];

export function leakSearch() {
  /** Planted secrets by location. */
  const planted = new Map<string, string>();
  function plant(where: string): string {
    const secret = `planted${randomBytes(9).toString('hex')}`;
    planted.set(where, secret);
    return secret;
  }

  /** Adds the private keys and seeds on disk to the planted secrets. */
  async function plantKeys(folder: string): Promise<void> {
    for (const file of await readdir(folder, { recursive: true, withFileTypes: true })) {
      if (!file.isFile() || !/\.(?:key|pem|nk|seed|token)$/.test(file.name)) continue;
      const text = await readFile(join(file.parentPath, file.name), 'utf8');
      const longest = text.split(/\s+/).toSorted((a, b) => b.length - a.length)[0] ?? '';
      if (longest.length >= 32) planted.set(`file ${file.name}`, longest);
    }
  }

  /** All captured output by source. */
  const said = new Map<string, string>();
  const say = (who: string, text: string): void => void said.set(who, (said.get(who) ?? '') + text);

  const leaks = (): string[] =>
    [...planted].flatMap(([where, secret]) => {
      const forms = formsOf(secret);
      return [...said].flatMap(([who, text]) =>
        forms.some((form) => text.includes(form)) ? [`${where} in ${who}`] : [],
      );
    });

  return { planted, plant, plantKeys, said, say, leaks };
}
