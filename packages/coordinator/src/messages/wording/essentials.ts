/** What a standard title says. An own wording may put it differently, but what it leaves out is added. */
import type { Fact, Story } from '@trustmonitor/channels';
import { splitTitle } from '../headline.ts';
import { describeOwnState, isIncident, type IncidentMessage } from '../kinds/incident.ts';
import { isInbound } from '../kinds/inbound.ts';
import { isWarning } from '../kinds/warning.ts';
import type { LocalTime } from '../local-time.ts';
import { fact, factIf, formatWholeLength } from '../story-facts.ts';
import type { SingleMessage } from '../story.ts';
import { findUnrecorded, type Variables } from './variables.ts';

/** A message has the fact if it has its `value`, or any of these. */
export interface Essential extends Fact {
  readonly alsoSaidAs?: readonly string[];
}

const WHAT = 'Alert';

export function listEssentials(
  story: Story,
  message: SingleMessage,
  { status }: Variables,
  time: LocalTime,
): Essential[] {
  if (isIncident(message)) {
    const name = fact('Monitor', message.monitor.name);
    if (story.alert !== 'close') return [name, ...listOfOutage(message, time)];
    if (status === 'resolved' && message.end === undefined)
      return [name, fact('Lasted', formatWholeLength(message))];
  } else if (isWarning(message) && !isInbound(message) && story.alert !== 'close') {
    return [
      fact(WHAT, time.convert(message.summary)),
      fact('Reason', time.convert(message.reason)),
    ];
  }
  const outage = findUnrecorded(message);
  // A notice about several monitors names them and their reasons only in its summary.
  if (outage?.first && outage.count === 1 && story.alert === 'open') {
    const { monitor, reason, state } = outage.first;
    const why = /\. (Not yet recorded, because .*)/.exec(message.summary)?.[1];
    return [
      fact('Monitor', monitor.name),
      ...listCauses(time.convert(reason), state),
      ...factIf('Records', why),
    ];
  }
  // The rest of a long title begins the lead, which an own text replaces.
  const { title, rest } = splitTitle(time.convert(message.summary));
  const isSplit = rest !== '' && story.title === title;
  return [fact(WHAT, story.title), ...factIf('Details', isSplit ? rest : null)];
}

function listOfOutage(message: IncidentMessage, time: LocalTime): Essential[] {
  const { reason, dependency } = message;
  return listCauses(time.convert(reason), describeOwnState(message), dependency?.name);
}

/** The count and who has acknowledged end the title instead. */
const listCauses = (reason: string, state: string, dependency?: string): Essential[] => [
  fact('Reason', reason),
  ...factIf('Dependency', dependency && `${dependency} is down too`).map((one) => ({
    ...one,
    alsoSaidAs: [`its dependency ${dependency}`],
  })),
  ...factIf('State', state === 'down' ? null : state),
];
