// Writes packages/client/src/openapi.ts from the built coordinator's routes, without a database.
// packages/client/test/client.test.ts compares the document, which `--print` gives instead, with that of a running server.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import Fastify from 'fastify';
import openapiTS, { astToString } from 'openapi-typescript';
import { readConfig } from '../../packages/coordinator/dist/config.js';
import { addRoutes } from '../../packages/coordinator/dist/api/app.js';
import {
  describeRoutes,
  documentOf,
} from '../../packages/coordinator/dist/api/http/openapi/document.js';
import { installProblems } from '../../packages/coordinator/dist/api/http/problems.js';
import { Calm } from '../../packages/coordinator/dist/platform/runtime/calm.js';
import { ROOT } from '../steps.mjs';

const TYPES = join(ROOT, 'packages/client/src/openapi.ts');
const DOCUMENT = join(ROOT, 'packages/client/dist/generate/openapi.json');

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
const idle = new Proxy(() => Promise.resolve({ rows: [] }), { get: () => idle });
const context = new Proxy(
  { settings, calm: new Calm(), clock: Date.now },
  { get: (known, name) => known[name] ?? idle },
);

const app = Fastify();
app.setValidatorCompiler(() => () => true);
app.setSerializerCompiler(() => JSON.stringify);
installProblems(app, idle, settings.apiLimits);
describeRoutes(app);
await addRoutes(app, context, idle);
await app.ready();
const document = JSON.stringify(await documentOf(app));
await app.close();

if (process.argv.includes('--print')) process.stdout.write(document);
else await writeTypes();

async function writeTypes() {
  // A field with a default is optional in a request.
  const ast = await openapiTS(JSON.parse(document), { defaultNonNullable: false });
  const types = `/* Generated from /openapi.json by scripts/build/api-types.mjs. Do not edit. */\n${astToString(ast)}`;
  if (types !== (await readFile(TYPES, 'utf8').catch(() => null))) await writeFile(TYPES, types);
  await mkdir(dirname(DOCUMENT), { recursive: true });
  await writeFile(DOCUMENT, document);
}
