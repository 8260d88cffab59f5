/** The command list must match each command's module. */
import { Help } from 'commander';
import { expect, test } from 'vitest';
import { programOf } from '../../src/commands/index.ts';
import type { Context } from '../../src/platform/context.ts';

const context = { settings: { version: '0' } } as unknown as Context;

test('help shows the usage of each command without loading it', async () => {
  const { commands } = await programOf(context);
  const plain = new Help();
  const overview = (await programOf(context, ['--help'])).helpInformation();
  expect(commands.length).toBeGreaterThan(30);
  for (const command of commands) {
    expect(overview).toContain(`\n  ${plain.subcommandTerm(command)} `);
  }
});
