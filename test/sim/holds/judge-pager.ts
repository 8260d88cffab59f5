/** The judge's rules for a pager, which keeps an incident open under a key, and rings for it until it is acknowledged or closed. */
import { isSpare, listLinked } from './known.ts';
import {
  AT_ONCE_MS,
  find,
  SETTLE_MS,
  STABLE_MS,
  Timers,
  type Message,
  type Moment,
  type Night,
  type Target,
} from './night.ts';

interface Incident {
  readonly inbox: string;
  readonly key: string;
  isTaken: boolean;
  /** The keys of the outages that its messages have named. */
  readonly named: Set<string>;
  /** The monitor whose news it had last. */
  subject: string;
}

/** As the services document it: an open incident only logs a further trigger, and any other event for an unknown key is dropped. */
export class Pagers {
  readonly #open = new Map<string, Incident>();

  get incidents(): Incident[] {
    return [...this.#open.values()];
  }

  find({ inbox, pagerKey }: Message): Incident | undefined {
    return this.#open.get(`${inbox} ${pagerKey}`);
  }

  /** Returns whether the message rings. */
  read(message: Message, moment: Moment): boolean {
    const { inbox, says, pagerKey: key, reopens, names } = message;
    const [name, known] = [`${inbox} ${key}`, this.find(message)];
    if (says === 'up' || says === 'other') this.#open.delete(name);
    else if (says === 'taken' && known) Object.assign(known, { isTaken: true, subject: names[0] });
    if (says !== 'down') return false;
    const incident = known ?? { inbox, key, isTaken: false, named: new Set(), subject: '' };
    this.#open.set(name, incident);
    incident.subject = names[0]!;
    incident.isTaken &&= !reopens;
    for (const id of names) incident.named.add(find(moment, id)?.down?.key ?? '');
    return known === undefined || reopens;
  }
}

/** Each moment, with the incidents that are open after it. */
function* follow({ moments }: Night): Generator<[Moment, Incident[]]> {
  const pagers = new Pagers();
  for (const moment of moments) {
    for (const one of moment.messages) if (one.by === 'pager') pagers.read(one, moment);
    yield [moment, pagers.incidents];
  }
}

const isAbout = ({ key, named, subject }: Incident, { id, down }: Target): boolean =>
  down !== undefined && (key.startsWith('flapping/') ? id === subject : named.has(down.key));

/** A page to an incident that is acknowledged must reopen it, and no other may. */
export function* ringsThePager({ moments }: Night) {
  const pagers = new Pagers();
  for (const moment of moments) {
    for (const message of moment.messages.filter(({ by }) => by === 'pager')) {
      const { inbox, says, pagerKey, reopens, saysWhoHasIt, isSummary } = message;
      const isTaken = pagers.find(message)?.isTaken;
      const isPage = says === 'down' && !saysWhoHasIt && !isSummary;
      if (reopens && isTaken === false) yield `rung twice: ${inbox} for ${pagerKey}`;
      if (isPage && !reopens && isTaken === true) yield `not rung: ${inbox} for ${pagerKey}`;
      if (isSummary && isTaken === undefined) yield `opened by a summary: ${inbox} for ${pagerKey}`;
      pagers.read(message, moment);
    }
  }
}

/** An incident rings until the pager hears of the acknowledgement, also if that was given outside its hours. */
export function* stopsThePager(night: Night) {
  const timers = new Timers(AT_ONCE_MS + night.batchMs);
  for (const [moment, incidents] of follow(night)) {
    const ringing = incidents.filter((incident) => {
      const about = moment.targets.filter((one) => isAbout(incident, one));
      const isAnswered = about.every(({ ack, hasPager }) => ack === 'binding' && hasPager);
      return incident.inbox === 'pager' && !incident.isTaken && about.length > 0 && isAnswered;
    });
    for (const key of timers.listOverdue(
      moment,
      ringing.map(({ key }) => key),
    ))
      yield `not stopped: pager for ${key}`;
  }
}

/** No incident stays open for what is over. One may wait for the rest of its fault, and one about flapping for a stable state. */
export function* closesThePager(night: Night) {
  const limits = [0, SETTLE_MS, STABLE_MS].map((ms) => new Timers(ms + AT_ONCE_MS + night.batchMs));
  let left: Incident[] = [];
  for (const [moment, incidents] of follow(night)) {
    const overdue = Map.groupBy(
      incidents.filter((incident) => !moment.targets.some((one) => isAbout(incident, one))),
      ({ key, subject }) =>
        key.startsWith('flapping/')
          ? 2
          : Number(listLinked(moment, subject).some(({ down }) => down)),
    );
    for (const [i, timers] of limits.entries()) {
      const names = (overdue.get(i) ?? []).map(
        ({ inbox, key, subject }) =>
          `${inbox} for ${key}${i === 2 ? ` after ${find(moment, subject)?.lastOutage}` : ''}`,
      );
      for (const name of timers.listOverdue(moment, names)) yield `left open: ${name}`;
    }
    left = incidents;
  }
  for (const { inbox, key } of left) yield `no end: ${inbox} of ${key}`;
}

/** An outage that nobody has answered, and that nothing covers, is named by an incident that rings. */
export function* namesEachAtThePager(night: Night) {
  const timers = new Timers(SETTLE_MS + night.batchMs);
  for (const [moment, incidents] of follow(night)) {
    const isUnnamed = (one: Target): boolean => {
      if (!one.down || !one.inboxes?.has('pager') || one.isMuted || one.isFlapping) return false;
      if (one.isUnobserved || one.symptomOf || isSpare(one, moment.targets)) return false;
      const linked = listLinked(moment, one.id);
      if (linked.some(({ id, ack, down }) => down && (ack ?? one.needs.includes(id)))) return false;
      if (linked.some(({ members, down }) => down && members.includes(one.id))) return false;
      return !incidents.some(
        (each) => each.inbox === 'pager' && !each.isTaken && isAbout(each, one),
      );
    };
    const unnamed = moment.targets.filter(isUnnamed).map(({ id }) => id);
    for (const id of timers.listOverdue(moment, unnamed)) yield `not at the pager: ${id}`;
  }
}
