/** What a client of the property test has and does. */
import * as fc from 'fast-check';

export const habits = fc.record({
  dependsOn: fc.constantFrom('nothing', 'the host', 'a neighbour'),
  selectsBy: fc.constantFrom('group', 'label'),
  composite: fc.constantFrom('none', 'with the host', 'with a neighbour'),
  /** When its third site moves to its neighbour. */
  annex: fc.constantFrom('stays', 'moves during its outage', 'moves after its outage'),
  hasMaintenance: fc.boolean(),
  /** Its second site is paused for a while, or fails alone, or fails with the host. */
  shop: fc.constantFrom('has a gap', 'fails alone', 'fails with the host'),
  declares: fc.constantFrom('nothing', 'its outage', 'the host', 'the first outage'),
  correction: fc.constantFrom(null, 'false_alarm', 'planned_work'),
});
export type Habits = typeof habits extends fc.Arbitrary<infer T> ? T : never;

/** Every habit, and each way for a text to cross over. */
export const EVERYTHING: Habits[] = [
  {
    dependsOn: 'the host',
    selectsBy: 'group',
    composite: 'with the host',
    annex: 'stays',
    hasMaintenance: false,
    shop: 'fails with the host',
    declares: 'its outage',
    correction: null,
  },
  {
    dependsOn: 'a neighbour',
    selectsBy: 'group',
    composite: 'none',
    annex: 'moves after its outage',
    hasMaintenance: true,
    shop: 'has a gap',
    declares: 'nothing',
    correction: 'false_alarm',
  },
  {
    dependsOn: 'nothing',
    selectsBy: 'label',
    composite: 'with a neighbour',
    annex: 'moves during its outage',
    hasMaintenance: false,
    shop: 'fails alone',
    declares: 'the host',
    correction: null,
  },
  {
    dependsOn: 'nothing',
    selectsBy: 'label',
    composite: 'none',
    annex: 'moves after its outage',
    hasMaintenance: true,
    shop: 'fails with the host',
    declares: 'the first outage',
    correction: 'planned_work',
  },
  {
    dependsOn: 'the host',
    selectsBy: 'group',
    composite: 'with a neighbour',
    annex: 'moves during its outage',
    hasMaintenance: false,
    shop: 'has a gap',
    declares: 'nothing',
    correction: null,
  },
];

export interface Client extends Habits {
  readonly marker: string;
  /** The marker of the client before it; null for the first, so that dependencies form no cycle. */
  readonly neighbour: string | null;
  /** The id of its third site. A move keeps an id, so it has no marker. */
  readonly annexId: string;
}

export const isMoving = ({ annex, neighbour }: Client): boolean =>
  annex !== 'stays' && neighbour !== null;
export const isShared = ({ composite, neighbour }: Client): boolean =>
  composite === 'with a neighbour' && neighbour !== null;

export const describePart = (marker: string, part: string) => ({
  name: `${part} of ${marker}`,
  group: `Group ${marker}`,
  labels: { client: marker },
  alerts: [],
});

/** Another address would end an outage, so a site that moves during one has a neutral address. */
export const describeAnnex = ({ annex, annexId }: Client, marker: string) => ({
  ...describePart(marker, 'annex'),
  url: `https://${annex === 'moves during its outage' ? annexId : marker}.example/annex`,
});
