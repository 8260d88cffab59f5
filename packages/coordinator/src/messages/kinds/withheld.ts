/** In place of a message that a team's channel, or a limited one, may not see. */
import type { Story } from '@trustmonitor/channels';
import type { Timestamp } from '@trustmonitor/protocol';
import type { MessageKind } from '../kind.ts';
import { linksTo } from '../story-facts.ts';

export interface WithheldMessage {
  readonly type: 'alert.withheld';
  readonly at: Timestamp;
  readonly summary: string;
  readonly state: Story['alert'];
  readonly severity: Story['severity'];
  readonly quiet?: boolean;
  readonly reopens?: boolean;
  /** It is for a limited channel. */
  readonly isLimited?: true;
  /** The same in every message about one alert. */
  readonly keys: readonly string[];
  readonly links: { readonly console: string };
}

export const WITHHELD: MessageKind<WithheldMessage> = {
  types: { 'alert.withheld': 'without details' },
  describe: ({ state, severity, keys, links, quiet, isLimited }) => ({
    lead: isLimited
      ? ''
      : 'It is not only your team’s. People with a role for everything see the details.',
    links: linksTo({ Console: links.console }),
    alert: state,
    severity,
    ...(quiet === true && { isQuiet: true }),
    keys,
  }),
};
