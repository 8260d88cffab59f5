/** Ownership (`owner`, `--owner`, `--prune`, `--take-over`) and region sets. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { formatFault } from '@trustmonitor/import/monitors-file';
import { loadMonitors } from '../../../../cli-base/src/monitors-file/load.ts';
import { problem, tmWith, type FakeResponse } from '../../support/fake-api.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

const FILE =
  'apiVersion: trustmonitor/v1\nmonitors:\n  - name: Shop\n    url: https://shop.example\n';

async function folderOf(...texts: readonly string[]): Promise<string> {
  const folder = await scratchFolder();
  for (const [i, text] of texts.entries()) await writeFile(join(folder, `${i}.yaml`), text);
  return folder;
}

async function run(args: readonly string[], answer: FakeResponse) {
  const ran = await tmWith(args, () => answer);
  return { ...ran, sent: ran.asked[0]?.body as Record<string, unknown> | undefined };
}

const NOTHING = { body: { owner: 'acme/shop', changes: [] } };

describe('an owner', () => {
  test('comes from the file, or from the flag, which wins', async () => {
    const folder = await folderOf(`${FILE}owner: acme/shop\n`, 'apiVersion: trustmonitor/v1\n');
    const fromFile = await run(['plan', folder, '--prune'], NOTHING);
    expect(fromFile.sent).toMatchObject({ owner: 'acme/shop', prune: true });
    expect(fromFile.sent).not.toHaveProperty('takeOver');
    const fromFlag = await run(['apply', folder, '--owner', 'ops', '--take-over'], NOTHING);
    expect(fromFlag.sent).toMatchObject({ owner: 'ops', takeOver: true });
    expect(fromFlag.sent).not.toHaveProperty('prune');
  });

  test('is not sent unless given, and pruning then requires it', async () => {
    const folder = await folderOf(FILE);
    expect((await run(['plan', folder], NOTHING)).sent).not.toHaveProperty('owner');
    const refused = await run(['apply', folder, '--prune'], NOTHING);
    expect(refused).toMatchObject({ code: EXIT.usage, stdout: '', sent: undefined });
    expect(refused.stderr).toContain('write "owner: NAME" in the file, or give --owner');
    expect((await tm(['plan', folder, '--owner', 'Not A Name'])).code).toBe(EXIT.usage);
  });

  test('must be the same throughout a folder', async () => {
    const folder = await folderOf(`owner: a\n${FILE}`, 'owner: b\napiVersion: trustmonitor/v1\n');
    const result = await loadMonitors(folder, {});
    const messages = result.ok ? [] : result.faults.map(formatFault);
    expect(messages).toEqual([
      expect.stringMatching(/1\.yaml:1:8 owner: is "b", and "a" in .*0\.yaml/),
    ]);
  });
});

describe('the output', () => {
  const change = (id: string, action: string, previousOwner: string | null) => ({
    id,
    action,
    previousOwner,
  });
  const body = {
    owner: 'acme/shop',
    changes: [
      change('new', 'create', null),
      change('same', 'unchanged', 'acme/shop'),
      change('adopted', 'unchanged', null),
      change('taken', 'update', 'ops'),
      change('old', 'delete', 'acme/shop'),
    ],
  };

  test('lists pruned monitors and changes of owner', async () => {
    const folder = await folderOf(`${FILE}owner: acme/shop\n`);
    const planned = await run(['plan', folder, '--prune'], { body });
    expect(planned.stdout.split('\n')).toEqual([
      '   MONITOR  CHANGE     OWNER',
      '+  new      create',
      '=  adopted  unchanged  acme/shop, previously unowned',
      '~  taken    update     acme/shop, previously ops',
      '-  old      delete',
      '',
    ]);
    expect(planned.stderr).toContain(
      '1 to create, 1 to update, 1 to delete, 2 unchanged; 2 with a new owner',
    );
    const applied = await run(['apply', folder, '--prune'], { body });
    expect(applied.stderr).toContain('1 created, 1 updated, 1 deleted, 2 unchanged');
  });

  test('reports a monitor of another owner with its line and a hint', async () => {
    const refusal = problem(409, 'monitor.owned', {
      hint: 'Take it over (--take-over).',
      errors: [{ pointer: '/monitors/0/id', detail: 'belongs to the owner "ops"' }],
    });
    const { code, stderr } = await run(['apply', await folderOf(FILE)], refusal);
    expect(code).toBe(EXIT.usage);
    expect(stderr).toMatch(/0\.yaml:3:5 monitors\[0\]\.id: belongs to the owner "ops"\n {2}try:/);
  });
});

describe('sets of regions', () => {
  const SETS = 'regions:\n  europe: [eu-west, eu-north]\n  all: ["*"]\n';

  test('are expanded in the monitors and defaults of every file', async () => {
    const folder = await folderOf(
      `${FILE}    regions: [europe, us-east, eu-west]\n`,
      `apiVersion: trustmonitor/v1\n${SETS}defaults: {regions: [all]}\n`,
    );
    const result = await loadMonitors(folder, {});
    expect(result).toMatchObject({
      ok: true,
      loaded: {
        body: {
          monitors: [{ regions: ['eu-west', 'eu-north', 'us-east'] }],
          defaults: { regions: ['*'] },
        },
      },
    });
  });

  test('must have unique names in a folder', async () => {
    const result = await loadMonitors(await folderOf(FILE + SETS, FILE.slice(0, 28) + SETS), {});
    expect(result.ok ? [] : result.faults).toMatchObject([
      { line: 3, column: 3, field: 'regions.europe', what: 'is the name of a set already' },
      { line: 4, column: 3, field: 'regions.all' },
    ]);
  });
});
