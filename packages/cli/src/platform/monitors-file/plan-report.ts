/** What `plan` and `apply` have to say, before it is written as text or Markdown. */
import { describeGap, type Offer, type PlanResult, type SloChange } from '@trustmonitor/protocol';
import {
  describePublished,
  isChanged,
  isUncertain,
  listOtherChanges,
  nameMonitors,
} from '@trustmonitor/import/monitors-file';
import { describeReplay } from '../output/replay.ts';

/** The change of any resource. */
export type Change = SloChange;

export interface Paragraph {
  readonly isWarning?: boolean;
  /** Those that begin with spaces are the items of a list. */
  readonly lines: readonly string[];
}

export interface PlanReport {
  readonly owner: string;
  /** Without what is unchanged. Those of other resources have their kind in their id. */
  readonly changes: Readonly<Record<'monitors' | 'slos' | 'others', readonly Change[]>>;
  readonly paragraphs: readonly Paragraph[];
}

const GAP_LABELS: Readonly<Record<string, string>> = {
  rename: 'Rename',
  namesake: 'Namesake',
  loss: 'Loss',
};

const MAX_UNCOMPARED_NAMED = 20;

export function reportPlan(result: PlanResult): PlanReport {
  const { owner, published = [], gaps = [], pagingNotes = [], replay, slos = [] } = result;
  const others = listOtherChanges(result);
  const pickChanged = (all: readonly Change[]) =>
    all
      .filter((one) => isChanged(one, owner))
      .map((one): Change => (isUncertain(one) ? { ...one, action: 'unchanged' } : one));
  const paragraphs = [
    ...published.map((one) => ({ isWarning: true, lines: [describePublished(one)] })),
    ...gaps.map((gap) => ({
      isWarning: true,
      lines: [
        `${GAP_LABELS[gap.kind] ?? 'Paging problem'}: ${describeGap(gap)}.`,
        `  ${gap.remedy}`,
      ],
    })),
    ...pagingNotes.map((note) => ({ lines: [note] })),
    { lines: replay === undefined ? [] : describeReplay(replay) },
    { lines: describeOffers(result.offers) },
    { lines: describeUncompared([...result.changes, ...slos, ...others]) },
  ];
  return {
    owner,
    changes: {
      monitors: pickChanged(result.changes),
      slos: pickChanged(slos),
      others: pickChanged(others),
    },
    paragraphs: paragraphs.filter(({ lines }) => lines.length > 0),
  };
}

export const hasChanges = ({ changes }: PlanReport): boolean =>
  Object.values(changes).some(({ length }) => length > 0);

function describeOffers(offers: readonly Offer[] = []): string[] {
  const [first] = offers;
  if (first === undefined) return [];
  return [
    'New monitors are judged more strictly. These keep their verdicts until you decide:',
    ...offers.flatMap((offer) => [
      `  ${offer.judgement}: ${offer.meaning}`,
      `    Off for ${nameMonitors(offer)}.`,
    ]),
    `Write "strict: { ${first.judgement}: true }" (or false) in a monitor or in defaults; "strict: true" turns on all.`,
  ];
}

function describeUncompared(changes: readonly Change[]): string[] {
  const items = changes.flatMap(({ id, notCompared: fields }) => {
    if (fields === undefined) return [];
    return `  ${id}: ${fields.includes('*') ? 'the token may not read it' : fields.join(', ')}`;
  });
  if (items.length === 0) return [];
  const more = items.length - MAX_UNCOMPARED_NAMED;
  return [
    'Not compared, because that needs the secrets and a token that may write them:',
    ...items.slice(0, MAX_UNCOMPARED_NAMED),
    ...(more > 0 ? [`  and ${more} more`] : []),
  ];
}
