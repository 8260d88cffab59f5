/** Connects the inputs of the monitor form to its draft. */
import type { Draft } from '../model/draft.ts';
import type { Fields } from '../model/fields.ts';
import type { WrittenProps } from '../parts/written-fields.tsx';

export interface FormProps extends WrittenProps {
  readonly draft: Draft;
  /** `fields` are written together with the draft. */
  readonly onChange: (changes: Partial<Draft>, fields?: Fields) => void;
}

export type PartProps = Pick<FormProps, 'draft' | 'onChange'> & Partial<Pick<FormProps, 'errorAt'>>;

/** Where the server reports a field's errors, if not at its name. */
const POINTERS: Partial<Record<keyof Draft, readonly string[]>> = {
  name: ['/name', '/id'],
  target: ['/url', '/host', '/plugin'],
  period: ['/heartbeat/period'],
  cron: ['/heartbeat/cron'],
  timezone: ['/heartbeat/timezone'],
  grace: ['/heartbeat/grace'],
  mode: [],
};

/** The props that connect an input to a field of the draft. */
export function bind({ draft, onChange, errorAt }: PartProps, name: keyof Draft) {
  const faults = (POINTERS[name] ?? [`/${name}`]).flatMap((pointer) => errorAt?.(pointer) ?? []);
  return {
    value: draft[name],
    onValue: (value: string) => onChange({ [name]: value }),
    fault: faults[0] ?? null,
  };
}
