/** Formats each event as one line. */
import type { LiveEvent } from '@trustmonitor/protocol';
import type { Paint } from '@trustmonitor/cli-base/output/paint';
import { printable } from '@trustmonitor/cli-base/output/printable';
import {
  COLOUR_OF_VERDICT,
  COLOUR_OF_VOTE,
  instant,
  milliseconds,
} from '@trustmonitor/cli-base/output/words';

/** `2026-01-31 12:00:00Z  shop  vote  eu-west up  134ms`. */
export function eventLine(event: LiveEvent, paint: Paint): string {
  const [subject, what] = wordsOf(event, paint);
  return `${paint('dim', instant(event.at))}  ${subject}  ${what}`;
}

function wordsOf(event: LiveEvent, paint: Paint): [string, string] {
  switch (event.type) {
    case 'vote.cast': {
      const vote = paint(COLOUR_OF_VOTE[event.vote], event.vote);
      const latency = event.latencyUs === null ? '' : `  ${latencyText(event.latencyUs)}`;
      return [event.monitor, `vote      ${event.region} ${vote}${latency}`];
    }
    case 'verdict.changed': {
      const to = paint(COLOUR_OF_VERDICT[event.to], event.to);
      return [event.monitor, `verdict   ${event.from ?? 'none'} -> ${to}`];
    }
    case 'incident.opened':
    case 'incident.updated':
    case 'incident.resolved': {
      const step = 'change' in event ? event.change : event.type.slice('incident.'.length);
      const verdict = paint(COLOUR_OF_VERDICT[event.verdict], event.verdict);
      return [event.monitor, `incident  ${step} ${event.incident}: ${verdict}`];
    }
    case 'agent.lost':
      return [event.agent, paint('red', `agent     no keepalive since ${event.lastSeenAt}`)];
    case 'agent.flagged':
      return [event.agent, paint('yellow', 'agent     votes against the quorum')];
    case 'agent.cleared':
      return [event.agent, 'agent     agrees with the quorum again'];
    case 'monitor.flapping':
      return [event.monitor, paint('yellow', 'flapping  changes state too often')];
    case 'monitor.settled':
      return [event.monitor, 'flapping  stopped'];
    case 'region.quarantined':
      return [event.region, paint('red', `region    in quarantine: ${event.reason}`)];
    case 'region.released':
      return [event.region, 'region    votes again'];
    case 'region.drained':
      return [event.region, paint('yellow', `region    drained by ${event.by}`)];
    case 'region.undrained':
      return [event.region, `region    undrained by ${event.by}`];
    case 'agent.drained':
      return [event.agent, paint('yellow', `agent     drained by ${event.by}`)];
    case 'agent.undrained':
      return [event.agent, `agent     undrained by ${event.by}`];
    case 'monitor.anomalous':
      return [event.monitor, paint('yellow', `anomaly   ${event.summary}`)];
    case 'monitor.normal':
      return [event.monitor, `anomaly   over: ${event.summary}`];
    case 'warning.opened':
    case 'warning.updated':
    case 'warning.acknowledged':
    case 'warning.resolved': {
      const step = event.type.slice('warning.'.length);
      return [event.monitor ?? '-', `warning   ${step} ${event.warning}: ${event.kind}`];
    }
    case 'deployment.added':
    case 'deployment.finished':
      return [printable(event.service), `deploy    ${printable(event.version)}: ${event.outcome}`];
    case 'resource.written':
    case 'resource.deleted':
      return [
        printable(event.resource),
        `edit      ${event.kind} ${event.type.slice('resource.'.length)}`,
      ];
  }
}

export function latencyText(us: number): string {
  return milliseconds(us, us < 10_000 ? 1 : 0);
}
