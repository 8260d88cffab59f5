/** What subscribers read, as text. Pure. */
import type { StatusPage } from '@trustmonitor/protocol';
import { addressOf } from '../address.ts';
import type { IncidentView } from '../view.ts';
import {
  incidentTitle,
  isolated,
  phaseAfter,
  storyOf,
  timeWords,
  type StoryEntry,
} from '../words.ts';

/** An incident with what is new about it, oldest first. */
export interface IncidentNews {
  readonly incident: IncidentView;
  readonly entries: readonly StoryEntry[];
}

/** After `sinceMs` and up to `untilMs`. */
export function newsOf(
  incidents: readonly IncidentView[],
  sinceMs: number,
  untilMs: number,
): IncidentNews[] {
  return incidents.flatMap((incident) => {
    const entries = storyOf(incident).filter(({ at }) => {
      const atMs = Date.parse(at);
      return atMs > sinceMs && atMs <= untilMs;
    });
    return entries.length === 0 ? [] : [{ incident, entries }];
  });
}

export interface Letter {
  readonly subject: string;
  readonly text: string;
  /** The same as JSON, for webhooks. */
  readonly event: object;
  readonly unsubscribeUrl?: string;
}

export function updateLetter(
  page: StatusPage,
  { incident, entries }: IncidentNews,
  publicUrl: string,
  secret: string,
): Letter {
  const url = addressOf(page, publicUrl);
  const lines = entries.map(({ at, words }) => `${timeWords(Date.parse(at))}\n${words}\n`);
  const details = `${url}incidents/${incident.id}.html`;
  const unsubscribeUrl = `${url}unsubscribe/${secret}`;
  return {
    subject: `${isolated(page.title)}: ${incidentTitle(incident)}`,
    text: [...lines, `Details: ${details}`, `Unsubscribe: ${unsubscribeUrl}`, ''].join('\n'),
    unsubscribeUrl,
    event: {
      type: 'incident.updated',
      page: { id: page.id, title: page.title, url },
      incident: {
        id: incident.id,
        title: incidentTitle(incident),
        component: incident.component,
        status: incident.resolvedAtMs === null ? phaseAfter(storyOf(incident)) : 'resolved',
        url: details,
      },
      updates: entries.map(({ id, at, words }) => ({ id, at, text: words })),
      unsubscribeUrl,
    },
  };
}

export function confirmationLetter(page: StatusPage, publicUrl: string, secret: string): Letter {
  const { id, title } = page;
  const url = addressOf(page, publicUrl);
  const confirmUrl = `${url}confirm/${secret}`;
  return {
    subject: `${isolated(title)}: confirm your subscription`,
    text: [
      `Somebody, probably you, asked for updates of "${isolated(title)}" at this address.`,
      '',
      `Confirm it here: ${confirmUrl}`,
      '',
      'If it was not you, ignore this message.',
      '',
    ].join('\n'),
    event: { type: 'subscription.requested', page: { id, title, url }, confirmUrl },
  };
}
