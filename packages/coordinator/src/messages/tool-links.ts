/** The links to the operator's dashboard, logs and trace, which every kind of alert about a monitor carries alike. */
import type { Link } from '@trustmonitor/channels';
import { linksTo } from './story-facts.ts';

interface ToolLinks {
  readonly links?: {
    readonly dashboard?: string | null | undefined;
    readonly logs?: string | null | undefined;
  };
  readonly trace?: { readonly id: string; readonly url: string | null } | null | undefined;
}

export function addToolLinks<T extends object>(message: T, { links, trace }: ToolLinks): T {
  const { dashboard, logs } = links ?? {};
  return {
    ...message,
    links: {
      ...(message as ToolLinks).links,
      ...(dashboard && { dashboard }),
      ...(logs && { logs }),
    },
    ...(trace?.url && { trace }),
  };
}

export function listToolLinks(message: object): Link[] {
  const { links, trace } = message as ToolLinks;
  return linksTo({ Dashboard: links?.dashboard, Logs: links?.logs, Trace: trace?.url });
}
