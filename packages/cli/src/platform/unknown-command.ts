/** Says what a word that is no command may have meant. */
import { nearest } from '@trustmonitor/protocol';
import { Help, type Command } from 'commander';
import { printable } from '@trustmonitor/cli-base/output/printable';

/** What other tools call our commands. */
const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  list: ['ls', 'now'],
  show: ['get', 'describe', 'view', 'info', 'inspect', 'schedule'],
  add: ['create', 'new', 'invite', 'declare'],
  edit: ['update', 'set', 'change', 'patch', 'rename', 'write', 'roles'],
  delete: ['remove', 'rm', 'del', 'cancel', 'revoke', 'lift', 'retract', 'end'],
  allow: ['add'],
  disallow: ['remove', 'delete'],
  restore: ['mend', 'fix'],
  ack: ['acknowledge'],
  pause: ['disable'],
  resume: ['enable', 'unpause'],
  up: ['start'],
  login: ['auth', 'signin'],
  context: ['contexts', 'use-context'],
  channels: ['notifications', 'notification'],
  evidence: ['proof', 'bundle'],
  silences: ['mute'],
  'status-pages': ['pages'],
  users: ['people'],
};

/** Verbs that belong to one noun, for a line that leaves it out. */
const NOUNS = new Map([
  ['ack', 'alerts ack'],
  ['acknowledge', 'alerts ack'],
  ['pause', 'monitors pause'],
  ['resume', 'monitors resume'],
  ['invite', 'users add'],
  ['audit', 'log audit, or gate decisions'],
  ['backup', 'server backup'],
  ['restore', 'server restore'],
  ['install', 'server install'],
]);

const findSynonym = (word: string): string | undefined =>
  Object.keys(SYNONYMS).find((name) => name === word || SYNONYMS[name]?.includes(word));

export function describeUnknownCommand(
  parent: Command,
  [word = '', next = '']: readonly string[],
  commandName: string,
): string {
  const offered = new Help().visibleCommands(parent);
  const isTop = parent.parent === null;
  const meant =
    (isTop ? findNounFirst(offered, word, next) : undefined) ?? findMeant(offered, word);
  const names = offered.map((one) => one.name()).filter((name) => name !== 'help');
  return [
    printable(`error: unknown command '${word}'`),
    ...(meant === undefined ? [] : [`(Did you mean ${meant}?)`]),
    isTop
      ? `To list all commands: ${commandName} help all`
      : `The commands of ${parent.name()}: ${names.join(', ')}`,
  ].join('\n');
}

function findMeant(offered: readonly Command[], word: string): string | undefined {
  const names = offered.map((one) => one.name());
  return (
    names.find((name) => name === word || SYNONYMS[name]?.includes(word)) ??
    nearest(word, names) ??
    names.find((name) => word.length > 2 && name.startsWith(word))
  );
}

/** `get monitors`, as in kubectl, is `monitors list`. */
function findNounFirst(nouns: readonly Command[], word: string, next: string): string | undefined {
  const verb = word === 'get' ? 'list' : (findSynonym(word) ?? '');
  if (NOUNS.has(word) || !/^(?:list|show|add|edit|delete)$/.test(verb)) return NOUNS.get(word);
  return `${findMeant(nouns, next) ?? 'monitors'} ${verb}`;
}
