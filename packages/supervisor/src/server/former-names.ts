/** The names that a server had before. Its certificate keeps them until agents have learnt the new one. */
import { DAY_MS, parserOf, Strict } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { readIfExists, writeAtomically } from '@trustmonitor/cli-base/data-folder/files';

export const FORMER_NAME_DAYS = 90;
/** Far more than anybody needs, and fewer than a keepalive's answer can name. */
const MAX_NAMES = 16;

const FormerName = Strict({ host: Type.String(), untilMs: Type.Number() });
type FormerName = Static<typeof FormerName>;
const parser = parserOf(Type.Array(FormerName), 'config.invalid');

async function read(file: string): Promise<FormerName[]> {
  return parser.parseJson((await readIfExists(file)) ?? '[]', file);
}

/** Those that have not ended, without the current `host`. */
export async function formerNames(file: string, host: string): Promise<string[]> {
  const names = (await read(file)).filter(({ untilMs }) => untilMs > Date.now());
  return names.map((name) => name.host).filter((name) => name !== host);
}

export async function addFormerName(file: string, host: string): Promise<void> {
  const others = (await read(file)).filter((name) => name.host !== host);
  const names = [...others, { host, untilMs: Date.now() + FORMER_NAME_DAYS * DAY_MS }];
  await writeAtomically(file, `${JSON.stringify(names.slice(-MAX_NAMES))}\n`, 0o644);
}
