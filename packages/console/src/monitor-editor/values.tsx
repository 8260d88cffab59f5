/** A monitor's values in the form, and the fields of a test's response that a click makes one. */
import { MAX_VALUES, readFields } from '@trustmonitor/protocol';
import { useState } from 'react';
import type { CheckRun } from '../model/check-run.ts';
import { isSame, withFields, type Fields } from '../model/fields.ts';
import { toggled } from '../model/sets.ts';
import {
  readValueRows,
  toggleField,
  writeLimit,
  writeValueRows,
  type ValueRow,
} from '../model/values.ts';
import { Checkbox, Field, Select } from '../parts/field.tsx';
import { Icon } from '../parts/icon.tsx';
import { Fold, type WrittenProps } from '../parts/written-fields.tsx';

export function ValueFields({ of }: { readonly of: WrittenProps }) {
  const { values } = of.written;
  // Keeps rows that are half typed, until the values are changed elsewhere.
  const [typed, setTyped] = useState<readonly ValueRow[]>([]);
  const rows = isSame(writeValueRows(typed), values) ? typed : readValueRows(values);
  const write = (next: readonly ValueRow[]): void => {
    setTyped(next);
    of.onWrite({ values: writeValueRows(next) });
  };
  return (
    <Fold of={of} title="Values to chart or watch" places={['/values']} count={rows.length}>
      {rows.map((row, i) => (
        <Row
          key={i}
          row={row}
          faultAt={(below) => of.errorAt(`/values/${row.name}${below}`)}
          onRow={(next) => write(next === null ? rows.toSpliced(i, 1) : rows.with(i, next))}
        />
      ))}
      <p className="muted">
        A number is charted, and warns beyond its limits. A change is notified once the regions
        agree on it. Run a test to pick from the response.
      </p>
      <div className="actions">
        <button
          type="button"
          disabled={rows.length >= MAX_VALUES}
          onClick={() => write([...rows, { name: '', from: '', isWatched: false }])}
        >
          Add value
        </button>
      </div>
    </Fold>
  );
}

const FORMATS = [
  ['', 'Automatic'],
  ['.', '1,234.5'],
  [',', '1.234,5'],
] as const;

interface RowProps {
  readonly row: ValueRow;
  readonly faultAt: WrittenProps['errorAt'];
  /** Null removes it. */
  readonly onRow: (row: ValueRow | null) => void;
}

function Row({ row, faultAt, onRow }: RowProps) {
  const inputOf = (key: 'above' | 'below' | 'unit' | 'decimal') => ({
    value: row[key] ?? '',
    fault: faultAt(`/${key}`),
    onValue: (text: string) => onRow({ ...row, [key]: text }),
  });
  const limitOf = (key: 'above' | 'below') => {
    const input = inputOf(key);
    const isUnread = input.fault && typeof writeLimit(row[key], row.decimal) === 'string';
    const example = row.decimal === ',' ? '1234,5' : '1234.5';
    return isUnread ? { ...input, fault: `Write a number such as ${example}.` } : input;
  };
  const isFaultElsewhere = (['above', 'below', 'unit'] as const).some((key) => inputOf(key).fault);
  return (
    <div className="value-row" role="group" aria-label={`Value ${row.name}`}>
      <div className="pair">
        <Field label="Value name" value={row.name} onValue={(name) => onRow({ ...row, name })} />
        <Field
          label="Read from"
          placeholder="json($.queue.depth)"
          value={row.from}
          fault={isFaultElsewhere ? null : faultAt('')}
          onValue={(from) => onRow({ ...row, from })}
        />
      </div>
      <div className="pair value-rules">
        <Field {...limitOf('above')} label="Must stay above" inputMode="decimal" />
        <Field {...limitOf('below')} label="Must stay below" inputMode="decimal" />
        <Field {...inputOf('unit')} label="Unit" placeholder="bytes, seconds, €" />
        <Select {...inputOf('decimal')} label="Number format" options={FORMATS} />
      </div>
      <div className="actions">
        <Checkbox
          label="Warn when it changes"
          checked={row.isWatched}
          onCheck={(isWatched) => onRow({ ...row, isWatched })}
        />
        <Checkbox
          label="May be absent"
          checked={row.isOptional === true}
          onCheck={(isOptional) => onRow({ ...row, isOptional })}
        />
        <button type="button" onClick={() => onRow(null)}>
          Remove value
        </button>
      </div>
    </div>
  );
}

interface PickerProps {
  readonly run: CheckRun;
  readonly form: { readonly written: Fields; readonly write: (written: Fields) => void };
}

export function ResponseFields({ run, form: { written, write } }: PickerProps) {
  const results = run.regions.flatMap(({ attempts }) => attempts.at(-1)?.result ?? []);
  const fields = results.map(readFields).find(({ length }) => length > 0);
  if (fields === undefined) return null;
  const rows = readValueRows(written['values']);
  const assertions: unknown[] = Array.isArray(written['assertions']) ? written['assertions'] : [];
  const toggleAssertion = (one: string): Fields => {
    const next = [...toggled(new Set(assertions), one)];
    return { assertions: next.length === 0 ? undefined : next };
  };
  return (
    <div className="response-fields" role="group" aria-label="Fields of the response">
      <p className="muted">
        Select a number to chart it, a text to be notified when it changes, or true or false to
        require it.
      </p>
      <div className="chips">
        {fields.map((field) => {
          const assertion =
            /^(true|false)$/.test(field.sample) && field.from.startsWith('json(')
              ? `${field.from} == ${field.sample}`
              : null;
          const isOn =
            assertion === null
              ? rows.some(({ from }) => from === field.from)
              : assertions.includes(assertion);
          return (
            <button
              key={field.from}
              type="button"
              className="chip"
              aria-pressed={isOn}
              disabled={!isOn && assertion === null && rows.length >= MAX_VALUES}
              onClick={() =>
                write(
                  withFields(
                    written,
                    assertion === null
                      ? { values: writeValueRows(toggleField(rows, field)) }
                      : toggleAssertion(assertion),
                  ),
                )
              }
            >
              <Icon name={isOn ? 'tick' : 'plus'} /> <bdi>{field.from}</bdi>{' '}
              <b>
                <bdi>{field.sample}</bdi>
              </b>
            </button>
          );
        })}
      </div>
    </div>
  );
}
