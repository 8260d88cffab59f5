// The tables of docs/configuration.md, from the descriptions of settings.
import { AGENT_SETTINGS, JOIN_TOKEN_SETTING } from '../../packages/agent/src/config.ts';
import { COMMAND_SETTINGS } from '../../packages/cli-base/src/setting-list.ts';
import { COORDINATOR_SETTINGS } from '../../packages/coordinator/src/platform/settings-and-defaults.ts';
import { code, tableOf } from './markdown.mjs';

const rowOf = ([name, { what, fallback, unset = '' }]) => [
  code(name),
  fallback ? code(fallback) : unset,
  what,
];

/** The agent prints its descriptions in a terminal, so they are plain text. */
function agentRow({ name, what, fallback }) {
  const marked = what
    .replaceAll(/docs\/(\w+)\.md/g, '[$1]($1.md)')
    .replaceAll(/\b(?:TM|OTEL)_[A-Z_]+|(?:[a-z()]+:\/\/|\*\.)(?:\.{3}|[\w:/]+)/g, code);
  return [name, { what: marked, fallback, unset: fallback === null ? 'required' : '' }];
}

export function settingTables() {
  const agent = Object.fromEntries(
    [JOIN_TOKEN_SETTING, ...Object.values(AGENT_SETTINGS)].map(agentRow),
  );
  return Object.fromEntries(
    Object.entries({ ...COMMAND_SETTINGS, ...COORDINATOR_SETTINGS, agent }).map(
      ([name, settings]) => [
        name,
        tableOf(['variable', 'default', 'meaning'], Object.entries(settings).map(rowOf)),
      ],
    ),
  );
}
