/** The messages of the last-resort alert, in the form of the coordinator's notices. Pure. */
import type { Outgoing } from '@trustmonitor/channels';
import { createHash } from 'node:crypto';
import { formatTimestamp } from '@trustmonitor/protocol';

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
}

export function describeLoss({ network, agent, since, nowMs, phase }: Loss): Outgoing {
  const isOver = phase === 'back';
  const at = formatTimestamp(nowMs);
  const summary = `The TrustMonitor server of ${network} ${WORDS[phase]}`;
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
  const id = createHash('sha256').update([network, agent, since, phase].join()).digest('hex');
  return { id: id.slice(0, 32), createdAt: new Date(nowMs), payload, story, stories: [story] };
}
