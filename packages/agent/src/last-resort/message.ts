/** The messages of the last-resort alert, in the form of the coordinator's notices. Pure. */
import type { Outgoing } from '@trustmonitor/channels';
import { hash } from 'node:crypto';
import { formatTimestamp } from '@trustmonitor/protocol';

const MAX_NAMED = 5;
const TOPIC = 'server.lost';
const ADVICE = 'Check the server’s machine and network, then run: trustmonitor doctor';
const WORDS = {
  lost: 'does not answer: outages are not being notified',
  reminder: 'still does not answer: outages are not being notified',
  back: 'answers again',
} as const;

export interface Loss {
  readonly network: string;
  readonly agent: string;
  readonly since: string;
  readonly nowMs: number;
  readonly phase: keyof typeof WORDS;
  /** The names of the monitors that fail from this agent. */
  readonly failing: readonly string[];
}

export function describeLoss({ network, agent, since, nowMs, phase, failing }: Loss): Outgoing {
  const isOver = phase === 'back';
  const at = formatTimestamp(nowMs);
  const summary = `The TrustMonitor server of ${network} ${WORDS[phase]}${nameFailing(agent, failing)}`;
  const type = isOver ? 'monitoring.recovered' : 'monitoring.failing';
  const payload = { type, topic: TOPIC, subjects: [], summary, at, since, agent, links: {} };
  const story = {
    title: summary,
    lead: '',
    facts: [
      { label: 'Since', value: `${since.slice(0, 10)} ${since.slice(11, 19)} UTC` },
      { label: 'Reported by', value: `the agent ${agent}` },
      ...(isOver ? [] : [{ label: 'What to do', value: ADVICE }]),
    ],
    unnamed: 0,
    links: [],
    severity: 'critical',
    alert: isOver ? 'close' : 'open',
    keys: [`${TOPIC}/${network}`],
    subject: 'monitoring',
    at,
    since,
  } as const;
  // The same for all attempts.
  const id = hash('sha256', [network, agent, since, phase].join());
  return { id: id.slice(0, 32), createdAt: new Date(nowMs), payload, story, stories: [story] };
}

/** In the summary, which is all that a text message or a call has. One agent is no quorum. */
function nameFailing(agent: string, failing: readonly string[]): string {
  if (failing.length === 0) return '';
  const names = failing.toSorted().slice(0, MAX_NAMED).join(', ');
  const more = failing.length > MAX_NAMED ? ` and ${failing.length - MAX_NAMED} more` : '';
  return `. Failing from ${agent}, unconfirmed: ${names}${more}`;
}
