/**
 * What evidence is worth. Every verifier, page and document shows this grade in these words, so that none of them
 * claims more than another.
 */

export type Weakness =
  | 'unvouched'
  | 'unnamed'
  | 'undated'
  | 'heartbeat'
  | 'composite'
  | 'unchecked'
  | 'unsigned';

/** The machine of agents that run beside the coordinator, which keeps their keys. */
export const ON_SERVER = 'local';

export interface Basis {
  /** Why it is only the operator's word; null if it is more. */
  readonly weakness: Weakness | null;
  /** Each agent once, with the names of the machines that it is known to have run on. */
  readonly voters: readonly { readonly agent: string; readonly machines: readonly string[] }[];
  /** Pinned authorities that time-stamped it. */
  readonly authorities: readonly string[];
  /** Witnesses that are no agents of the network, and cosigned it in time. */
  readonly witnesses: readonly string[];
  /** It has time-stamps, and the reader pinned no authority. */
  readonly hasUnreadStamps: boolean;
  /** Times that were moved, the operator's own steps, gaps of the log and late renewals, in sentences. */
  readonly continuity?: readonly string[];
}

export interface Grade {
  /** 1: the operator's word. 2: signed by agents that the root named beforehand. 3: also seen by others. */
  readonly level: 1 | 2 | 3;
  readonly colour: 'amber' | 'blue' | 'green';
  /** A few words, for a badge. */
  readonly title: string;
  readonly sentence: string;
  /** Whom the reader has to trust, in one plain sentence. */
  readonly trust: string;
  /** What would raise it; null at the top. */
  readonly raise: string | null;
  /** Agents that run on one machine, each list sorted. */
  readonly sharedMachines: readonly (readonly string[])[];
  /** What a reader could mistake for proven. */
  readonly notes: readonly string[];
}

const BECAUSE: Readonly<Record<Weakness, readonly [because: string, raise: string]>> = {
  unvouched: [
    'the coordinator could have chosen its own voters and witnesses',
    'Later evidence rises once the root names the agents: `trustmonitor keys vouch`.',
  ],
  unnamed: [
    'the root had not named every agent that votes',
    'Later evidence rises once the root names the new agents: `trustmonitor keys vouch`.',
  ],
  undated: [
    'agents and witnesses do not confirm all of its duration',
    'Ask the operator why. An honest cause is that the database or the agents were offline.',
  ],
  heartbeat: [
    'only the coordinator receives and judges heartbeats',
    'A monitor that agents check themselves, such as an HTTP check, gives stronger evidence.',
  ],
  composite: [
    'the operator chose the rule, and only the coordinator counts the members',
    "Ask for the evidence of the members' incidents, which the votes name.",
  ],
  unchecked: [
    'the cosignatures of the witnesses were not checked',
    'Verify it again without ignoring the witnesses.',
  ],
  unsigned: [
    'a report without incidents holds no signature of an agent',
    'An audit of the log compares it with what was logged: `trustmonitor log audit`.',
  ],
};

const NAMED = 'Signed by agents that the root named beforehand';

export function computeGrade(basis: Basis): Grade {
  const sharedMachines = groupByMachine(basis);
  const worth = judge(basis);
  const isWitnessed = worth.level === 3 && basis.witnesses.length > 0;
  const notes = [
    ...new Set(basis.continuity),
    ...sharedMachines.map((agents) => describeShared(agents, basis.voters.length)),
    ...(basis.voters.length === 0 ? [] : ["Regions and places are the operator's statement."]),
    ...(isWitnessed
      ? ["The root chose the witnesses' names: compare their keys with those that they publish."]
      : []),
  ];
  return {
    ...worth,
    trust: describeTrust(basis, worth.level, sharedMachines),
    sharedMachines,
    notes,
  };
}

function describeTrust(
  { voters }: Basis,
  level: Grade['level'],
  sharedMachines: Grade['sharedMachines'],
): string {
  if (level === 1)
    return 'You have to trust the operator, because nobody else confirms all of this.';
  const times = level === 3 ? '; outsiders confirm only the times' : '';
  if (voters.length > 0 && voters.every(({ machines }) => machines.includes(ON_SERVER))) {
    return `You have to trust the operator, whose one server made every check and holds every key that signed it${times}.`;
  }
  if (voters.length === 1 || sharedMachines.some(({ length }) => length === voters.length)) {
    return `You have to trust the owner of the one machine that made every check, who may be the operator${times}.`;
  }
  return `You have to trust the owners of the machines that made the checks, who may all be the operator${times}.`;
}

function judge(basis: Basis): Omit<Grade, 'trust' | 'sharedMachines' | 'notes'> {
  const { weakness, authorities, witnesses, hasUnreadStamps } = basis;
  if (weakness !== null) {
    const [because, raise] = BECAUSE[weakness];
    const sentence = `This is the operator's word: ${because}.`;
    return { level: 1, colour: 'amber', title: "The operator's word", sentence, raise };
  }
  const others = [
    ...(authorities.length === 0 ? [] : [`time-stamped by ${listed(authorities)}`]),
    ...(witnesses.length === 0 ? [] : [`witnessed by ${listed(witnesses)}`]),
  ];
  if (others.length > 0) {
    const title = `Also ${authorities.length > 0 ? 'time-stamped' : 'witnessed'} by others`;
    const sentence = `${NAMED}, and ${others.join(' and ')}.`;
    return { level: 3, colour: 'green', title, sentence, raise: null };
  }
  return {
    level: 2,
    colour: 'blue',
    title: 'Signed by named agents',
    sentence: `${NAMED}.`,
    raise: hasUnreadStamps
      ? "It is time-stamped too. That raises it once the reader pins the authority's certificate (`--authority`)."
      : 'Time-stamps by an outside authority, or an outsider who cosigns the log, would raise it.',
  };
}

function groupByMachine({ voters }: Basis): string[][] {
  const machines = new Map<string, Set<string>>();
  for (const { agent, machines: own } of voters) {
    for (const machine of own)
      machines.set(machine, (machines.get(machine) ?? new Set()).add(agent));
  }
  const shared = [...machines.values()]
    .filter(({ size }) => size > 1)
    .map((agents) => [...agents].toSorted());
  // After a restart, or by two kinds of sign, one machine appears twice.
  return shared.filter(
    (agents, i) =>
      !shared.some(
        (other, j) =>
          (other.length > agents.length || j < i) && agents.every((one) => other.includes(one)),
      ),
  );
}

function describeShared(agents: readonly string[], voters: number): string {
  const who = agents.length === voters && voters > 2 ? `All ${voters} agents` : listed(agents);
  return `${who} run on one machine, so they are one point of view.`;
}

const MAX_LISTED = 8;

function listed(names: readonly string[]): string {
  const isLong = names.length > MAX_LISTED + 1;
  const shown = isLong
    ? [...names.slice(0, MAX_LISTED), `${names.length - MAX_LISTED} more`]
    : names;
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}`;
}
