/** Every alert that the system can raise has a runbook, and its commands are real. */
import { RUNBOOK_NAMES, findRunbookFile } from '@trustmonitor/coordinator';
import type { Command } from 'commander';
import { describe, expect, test } from 'vitest';
import { readdirSync, readFileSync } from 'node:fs';
import { programOf } from '../../src/commands/index.ts';
import type { Context } from '../../../cli-base/src/context.ts';

const FOLDER = new URL('../../../../docs/runbooks/', import.meta.url);
const FILES = readdirSync(FOLDER)
  .filter((file) => file !== 'README.md' && file !== 'installations.md')
  .toSorted();
const pageOf = (file: string) => readFileSync(new URL(file, FOLDER), 'utf8');

/** Commands are only inspected, never run. */
const program = await programOf({ settings: { version: '0' } } as unknown as Context);

/** The error in a command line, or null. */
function faultOf(line: string): string | null {
  let command: Command = program;
  const words = (line.match(/"[^"]*"|\S+/g) ?? []).slice(1);
  for (const word of words) {
    const next = command.commands.find((one) => one.name() === word);
    if (next === undefined) break;
    command = next;
  }
  if (command === program) return `there is no command ${words[0] ?? ''}`;
  const known = [...command.options, ...(command.parent?.options ?? [])].flatMap((option) => [
    option.long,
    option.short,
  ]);
  const unknown = words.find((word) => word.startsWith('-') && !known.includes(word));
  return unknown === undefined ? null : `${command.name()} has no option ${unknown}`;
}

const listAlertsOf = (file: string) =>
  RUNBOOK_NAMES.filter((name) => findRunbookFile(name) === file);

test('every alert has a runbook, and the index leads to it', () => {
  expect(new Set(RUNBOOK_NAMES.map(findRunbookFile))).toEqual(new Set(FILES));
  expect(RUNBOOK_NAMES.length).toBeGreaterThan(10);
  const rows = [...pageOf('README.md').matchAll(/^\| .*?\]\(([^)]+)\)(.*)/gm)];
  const listed = rows.flatMap(([, file, alerts = '']) =>
    [...alerts.matchAll(/`(.+?)`/g)].map(([, name]) => `${name} ${file}`),
  );
  expect(listed.toSorted()).toEqual(
    RUNBOOK_NAMES.map((name) => `${name} ${findRunbookFile(name)}`),
  );
});

describe.each(FILES)('%s', (file) => {
  const page = pageOf(file);
  const sections = new Map(
    page
      .split(/^## /m)
      .slice(1)
      .map((section) => [section.split('\n', 1)[0], section.slice(section.indexOf('\n')).trim()]),
  );

  test('begins with its steps, and explains each of its alerts', () => {
    const headed = [...page.matchAll(/^##? `(.+?)`: /gm)].map(([, name = '']) => name);
    expect(headed.toSorted()).toEqual(listAlertsOf(file));
    expect([...sections.keys()]).toEqual([
      'First steps',
      ...headed.map(() => expect.any(String) as unknown),
    ]);
    for (const [name, text] of sections) expect([name, text.length > 20]).toEqual([name, true]);
  });

  test('leaves what differs between installations to their page', () => {
    expect(page).not.toMatch(/journalctl -u|systemctl|\$DATABASE_URL|\.env|server (restart|stop)`/);
  });

  test('has two or three steps with valid commands', () => {
    const steps = (sections.get('First steps') ?? '').split(/^\d\. /m).slice(1);
    expect([2, 3]).toContain(steps.length);
    const blocks = steps.map((step) => /```sh\n([\s\S]*?)```/.exec(step)?.[1]?.trim() ?? '');
    const isDoable = (step: string) => /```sh|\]\(installations\.md/.test(step);
    expect(steps.filter((step) => !isDoable(step))).toEqual([]);
    const inline = [...page.matchAll(/`(trustmonitor [^`\n]+)`/g)].map(([, line]) => line ?? '');
    const lines = [
      ...blocks.flatMap((block) => block.split('\n').map((line) => line.trim())),
      ...inline,
    ];
    const faults = lines
      .filter((line) => line.startsWith('trustmonitor '))
      .map((line) => [line, faultOf(line)]);
    expect(faults.filter(([, fault]) => fault !== null)).toEqual([]);
  });
});

test('an unknown command is detected', () => {
  expect(faultOf('trustmonitor frobnicate all')).toBe('there is no command frobnicate');
  expect(faultOf('trustmonitor channels test ops --loud')).toBe('test has no option --loud');
  expect(faultOf('trustmonitor alerts ack latest --note "a --b"')).toBeNull();
});

test('the page of installations names only units, services and commands that exist', () => {
  const page = pageOf('installations.md');
  const source = (path: string) => readFileSync(new URL(`../../${path}`, FOLDER), 'utf8');
  const named = (pattern: RegExp) =>
    [...page.matchAll(pattern)].flatMap(([, names = '']) => names.split(' '));
  const units = [
    /const NAME = '([\w-]+)/.exec(source('packages/supervisor/src/server/service/systemd.ts'))?.[1],
    ...readdirSync(new URL('../../deploy/systemd/', FOLDER)).map((file) =>
      file.replace('.service', ''),
    ),
  ];
  const services = [...source('deploy/compose/compose.yaml').matchAll(/^ {2}([\w-]+):$/gm)].map(
    ([, name]) => name,
  );

  const usedUnits = named(/(?:journalctl -u|systemctl \w+) (\S+)/g);
  const usedServices = named(/docker compose \w+(?: --tail \d+)? (\w.*?)(?: psql .*)?$/gm);
  expect([usedUnits.length > 3, usedServices.length > 3]).toEqual([true, true]);
  expect(usedUnits.filter((unit) => !units.includes(unit))).toEqual([]);
  expect(usedServices.filter((service) => !services.includes(service))).toEqual([]);
  const commands = page.match(/(?<=^|^sudo |-it trustmonitor )trustmonitor [^#\n]+/gm) ?? [];
  expect(commands.map(faultOf)).toEqual([null, null, null]);
  expect(page).not.toMatch(/^(kubectl|helm) (?!--namespace)/m);
});
