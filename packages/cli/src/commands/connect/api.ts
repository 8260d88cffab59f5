/** `trustmonitor api` */
import { isObject, parseJsonText, TrustMonitorError } from '@trustmonitor/protocol';
import { Command, InvalidArgumentError, Option } from 'commander';
import { locateApi, type ApiOptions } from '@trustmonitor/cli-base/api/locate';
import { transportTo, type ApiRequest, type Transport } from '@trustmonitor/cli-base/api/transport';
import type { Context } from '@trustmonitor/cli-base/context';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { readTextFile } from '@trustmonitor/cli-base/read-within';
import { withApi } from '../../platform/input/options.ts';

const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'] as const;

interface Options extends ApiOptions {
  readonly method?: ApiRequest['method'];
  readonly input?: string;
  readonly header?: Record<string, string>;
  readonly paginate?: boolean;
  readonly print?: string;
}

const HELP = `
Examples:
  trustmonitor api /v1/system
  trustmonitor api 'incidents?state=open' --paginate --print monitor
  trustmonitor api -X PUT monitors/shop --input shop.json
  trustmonitor api -X PATCH monitors/shop -H 'If-Match: *' --input change.json
`;

export function command({ settings, terminal }: Context): Command {
  return withApi(new Command('api'))
    .argument('<path>', 'such as /v1/monitors; without a leading slash, it follows /v1/', parsePath)
    .option('-X, --method <method>', 'default: GET, or POST with --input', parseMethod)
    .option('--input <file>', 'send this JSON file as the body; - for standard input')
    .option('-H, --header <header>', 'send a header, such as "If-Match: *"; repeatable', addHeader)
    .addOption(
      new Option('--paginate', 'read all pages of a list, as one array').conflicts('input'),
    )
    .option('--print <field>', 'print only this field, on a line for each entry of a list')
    .addHelpText('after', HELP)
    .action(async (path: string, options: Options) => {
      const { input, method = input === undefined ? 'GET' : 'POST', print } = options;
      const body = input === undefined ? undefined : await readBody(input);
      const send = transportTo(await locateApi(options, settings));
      const onGaps = (text: string) => terminal.say(printable(`Warning: ${text}`));
      const request = { method, path, body, headers: options.header, accept: '*/*', onGaps };
      if (options.paginate !== true && print === undefined) {
        terminal.raw(await send(request));
        if (terminal.stdoutIsTerminal) terminal.print('');
        return;
      }
      const entries = await readEntries(send, request, options.paginate === true);
      if (print === undefined) terminal.json(entries);
      else for (const line of listField(entries, print)) terminal.print(printable(line));
    });
}

/** Only a path, so that the token cannot be sent to another host. */
function parsePath(text: string): string {
  if (/^(?:[a-z]+:\/\/|\/[/\\])|\p{Cc}/iu.test(text))
    throw new InvalidArgumentError('It must be a path on the server, such as /v1/monitors.');
  return text.startsWith('/') ? text : `/v1/${text.replace(/^v1\//, '')}`;
}

function parseMethod(text: string): ApiRequest['method'] {
  const method = METHODS.find((one) => one === text.toUpperCase());
  if (method !== undefined) return method;
  throw new InvalidArgumentError(`It must be one of ${METHODS.join(', ')}.`);
}

function addHeader(text: string, headers: Options['header']): Record<string, string> {
  const [, name, value = ''] = /^([\w-]+):([ -~]*)$/.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError('It must be NAME: VALUE, in ASCII.');
  return { ...headers, [name.toLowerCase()]: value.trim() };
}

async function readBody(file: string): Promise<unknown> {
  const text = await readTextFile(file, (cause: unknown) => {
    throw new TrustMonitorError('config.invalid', `${file} cannot be read`, {
      where: '--input',
      cause,
    });
  });
  return parseJsonText(text, file === '-' ? 'standard input' : file);
}

/** An answer that is no list counts as its only entry. */
async function readEntries(send: Transport, request: ApiRequest, isWhole: boolean) {
  const entries: unknown[] = [];
  let cursor: string | undefined;
  do {
    const text = new TextDecoder().decode(await send({ ...request, query: { cursor } }));
    const page: unknown = parseJsonText(text, `the answer of ${request.path}`);
    if (!isObject(page) || !Array.isArray(page['data'])) return [page];
    entries.push(...(page['data'] as unknown[]));
    cursor = typeof page['nextCursor'] === 'string' ? page['nextCursor'] : undefined;
  } while (isWhole && cursor !== undefined);
  return entries;
}

/** A line for each entry. Throws `input.invalid` if none has the field. */
function listField(entries: readonly unknown[], field: string): string[] {
  const values = entries.map((entry) =>
    field.split('.').reduce((parent, name) => (isObject(parent) ? parent[name] : undefined), entry),
  );
  if (entries.length > 0 && values.every((value) => value === undefined)) {
    const hint = `write one of ${Object.keys(entries.find(isObject) ?? {}).join(', ')}`;
    throw new TrustMonitorError('input.invalid', `the answer has no field ${field}`, { hint });
  }
  return values.map((value) => (typeof value === 'string' ? value : JSON.stringify(value ?? null)));
}
