/** All that the previous release documented is still there, except what `removed.ts` names. */
// @module-tag main
import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { listMissing, readApiShapes, type ApiShapes, type OpenApi } from './api-shapes.ts';
import { listAcceptedNames } from './names.ts';
import { REMOVED } from './removed.ts';

const read = (name: string) => readFile(join(import.meta.dirname, 'surface', name), 'utf8');

const network = await testNetwork();
await network.start();
const api = readApiShapes(await network.api.get<OpenApi>('/openapi.json'));

test('only what was removed on purpose is gone', async () => {
  const released = JSON.parse(await read('api.json')) as ApiShapes;
  const documented = (await read('names.txt')).trim().split('\n');
  expect(Object.keys(released.routes).length).toBeGreaterThan(300);
  expect(new Set(documented.map((line) => line.split(' ')[0]))).toEqual(
    new Set(['command', 'export', 'flag', 'metric', 'setting']),
  );
  const accepted = new Set(await listAcceptedNames(resolve(import.meta.dirname, '../..')));
  const gone = [...listMissing(released, api), ...documented.filter((one) => !accepted.has(one))];
  expect(gone.toSorted(), 'see "Releases" in CONTRIBUTING.md').toEqual(
    Object.keys(REMOVED).toSorted(),
  );
});

test('a route or a field that is gone is named', () => {
  const { 'GET /v1/slos': _gone, ...routes } = api.routes;
  const shapes = api.shapes.map((shape) => {
    const { endedBy: _field, ...fields } = shape.fields ?? {};
    return shape.fields ? { ...shape, fields } : shape;
  });
  expect(listMissing(api, { routes, shapes })).toEqual(
    expect.arrayContaining(['GET /v1/slos', 'GET /v1/silences answer.data[].endedBy']),
  );
});
