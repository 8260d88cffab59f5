/**
 * How a monitor's values travel: numbers as measurements, and texts as findings. Evidence has every vote and may be
 * published, so they are in a signed result beside the vote, which no evidence has. A one-off check has them in its vote.
 */
import { fnv1a } from '../monitors/shards.ts';
import type { Finding, Result } from './result.ts';

/** No retry gets this far, and 16 is the report of an investigation. */
export const VALUES_ATTEMPT = 15;
export const VALUE_FINDING = 'value';
/** Why a value was not read, or is neither charted nor watched. Agents of 0.10.0 do not say. */
const FLAW_FINDING = 'value_flaw';
/** What a one-off check could read as values. */
export const FIELDS_FINDING = 'fields';

/** Of a longer text only the start is kept, but its digest covers all of it. */
export const MAX_VALUE_CHARS = 8_000;
/** A finding's lists have up to 32 texts of 300 characters. */
export const MAX_FIELDS = 32;
/** Up to 300 code units, which do not end within a surrogate pair. */
const PIECE = /.{1,299}[\uDC00-\uDFFF]?/gs;

export interface TextValue {
  readonly name: string;
  /** Identifies the `from` that it was read by, which may have been edited since. */
  readonly source: string;
  readonly digest: string;
  readonly text: string;
}

export interface ValueFlaw extends Pick<TextValue, 'name' | 'source'> {
  /** Only `missing` says something about the target: the response was read whole, and lacks the value. */
  readonly why: 'missing' | 'not_number' | 'ambiguous' | 'cut_off' | 'failed';
  /** The start of the text that is no number, or of what was searched; may be empty. */
  readonly seen: string;
}

export interface ResponseField {
  readonly from: string;
  /** The start of what it reads now. */
  readonly sample: string;
}

export const identifySource = (from: string): string => fnv1a(from).toString(16);

export const isValuesResult = ({ final, attempt }: Pick<Result, 'final' | 'attempt'>): boolean =>
  !final && attempt === VALUES_ATTEMPT;

export const writeValueFinding = ({ name, source, digest, text }: TextValue): Finding => ({
  code: VALUE_FINDING,
  detail: name,
  values: { source: [source], digest: [digest], text: text.match(PIECE) ?? [] },
});

export const writeFlawFinding = ({ name, source, why, seen }: ValueFlaw): Finding => ({
  code: FLAW_FINDING,
  detail: name,
  values: { source: [source], why: [why], seen: [seen] },
});

export const writeFieldsFinding = (fields: readonly ResponseField[]): Finding => ({
  code: FIELDS_FINDING,
  detail: 'what can be read as a value',
  values: { from: fields.map(({ from }) => from), sample: fields.map(({ sample }) => sample) },
});

const listFindings = (result: Result, code: string): Finding[] =>
  result.v === 1 ? [] : (result.findings ?? []).filter((one) => one.code === code);

export const readTextValues = (result: Result): TextValue[] =>
  listFindings(result, VALUE_FINDING).map(({ detail, values }) => ({
    name: detail,
    source: values['source']?.[0] ?? '',
    digest: values['digest']?.[0] ?? '',
    text: values['text']?.join('') ?? '',
  }));

export const readValueFlaws = (result: Result): ValueFlaw[] =>
  listFindings(result, FLAW_FINDING).map(({ detail, values }) => ({
    name: detail,
    source: values['source']?.[0] ?? '',
    why: (values['why']?.[0] ?? 'failed') as ValueFlaw['why'],
    seen: values['seen']?.[0] ?? '',
  }));

/** The signed digits of a value that is a number. In a one-off check, values follow the check's own measurements. */
export const readValueNumber = (result: Result, name: string): string | undefined =>
  result.v === 1 ? undefined : result.measurements?.findLast((one) => one.name === name)?.value;

export const readFields = (result: Result): ResponseField[] =>
  listFindings(result, FIELDS_FINDING).flatMap(({ values: { from = [], sample = [] } }) =>
    from.map((one, i) => ({ from: one, sample: sample[i] ?? '' })),
  );

/** What a result has for these values, as text. Null for one that is missing. */
export function showValues(
  result: Result,
  names: readonly string[],
): { name: string; text: string | null }[] {
  const texts = readTextValues(result);
  return names.map((name) => ({
    name,
    text: texts.find((one) => one.name === name)?.text ?? readValueNumber(result, name) ?? null,
  }));
}
