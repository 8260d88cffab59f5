// Writes packages/client/src/openapi.ts from the coordinator's routes, without a database.
// packages/client/test/client.test.ts compares the document, which `--print` gives instead, with that of a running server.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import Fastify from 'fastify';
import {
  writeTypeScript,
  type TypedDocument,
} from '../../packages/client/src/generate/typescript.ts';
import { readConfig } from '../../packages/coordinator/src/config.ts';
import { addRoutes } from '../../packages/coordinator/src/api/app.ts';
import {
  describeRoutes,
  documentOf,
} from '../../packages/coordinator/src/api/http/openapi/document.ts';
import { Calm } from '../../packages/coordinator/src/platform/runtime/calm.ts';
import { ROOT } from '../steps.mjs';

const TYPES = join(ROOT, 'packages/client/src/openapi.ts');

const settings = readConfig({
  DATABASE_URL: 'postgres://127.0.0.1/unused',
  TM_NATS_URL: 'nats://127.0.0.1',
  TM_NETWORK: 'unused',
  TM_ADMIN_TOKEN_FILE: 'unused',
  TM_KEYRING_FILE: 'unused',
  TM_REPORT_KEY_FILE: 'unused',
  TM_ROOT_FILE: 'unused',
});

/** No handler runs, so every other part of the coordinator can do nothing. On a slow machine, timers do run, and find no rows. */
const idle = new Proxy(() => Promise.resolve({ rows: [] }), { get: (): unknown => idle }) as never;
const known: Record<PropertyKey, unknown> = { settings, calm: new Calm(), clock: Date.now };
const context = new Proxy(known, { get: (_known, name) => known[name] ?? idle }) as never;

const app = Fastify();
app.setValidatorCompiler(() => () => true);
describeRoutes(app);
await addRoutes(app, context, idle);
await app.ready();
const document = JSON.stringify(await documentOf(app));
await app.close();

if (process.argv.includes('--print')) process.stdout.write(document);
else await writeFile(TYPES, writeTypeScript(JSON.parse(document) as TypedDocument));
