/** Names the monitors whose pages a silence or a maintenance window holds too. */
import {
  describeDependents,
  isEverything,
  SilencePreview,
  type Selector,
} from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';

export async function sayDependents(
  api: ApiClient,
  match: Selector,
  terminal: Terminal,
): Promise<void> {
  if (isEverything(match)) return;
  // The change is made by now, so a narrow token must not fail the command.
  const preview = await api
    .post('/v1/silences/preview', SilencePreview, { match })
    .catch(() => null);
  const words = preview && describeDependents(preview);
  if (words) terminal.say(words);
}
