/** Adds subscribers from a file or from pasted addresses, after a look at what was read. */
import { route } from '@trustmonitor/client';
import type {
  ColumnChoice,
  ColumnChoices,
  Note,
  SubscriberTable,
  Submitted,
} from '@trustmonitor/import';
import { describeExcess, INPUT_LIMITS } from '@trustmonitor/protocol';
import { useId, useState } from 'react';
import { get, write } from '../api/client.ts';
import { loadPart } from '../api/part.ts';
import { plural } from '../model/words.ts';
import { ActionButton } from '../parts/act.tsx';
import { Checkbox, Select, TextArea } from '../parts/field.tsx';
import { Folded } from '../parts/fold.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';

const loadReader = () => loadPart(() => import('./subscriber-table.ts'));

interface Read {
  readonly table: SubscriberTable;
  readonly summary: string;
  readonly choices: ColumnChoices;
  /** The columns of yes and no that the table does not explain. */
  readonly unclear: readonly string[];
  readonly choose: (choices: ColumnChoices) => Read;
}

async function readTable(id: string, file: File, isForAll: boolean): Promise<Read> {
  if (file.size > INPUT_LIMITS['import-bytes'].value)
    throw new Error(`${file.name} has ${describeExcess('import-bytes')}: split it.`);
  const { readSubscribers, summariseColumns } = await loadReader();
  const { components } = await get(route('/v1/status-pages/{id}/components', { id }));
  const names = isForAll ? null : components.flatMap(({ name, group }) => [name, group]);
  const source = { file: file.name, bytes: new Uint8Array(await file.arrayBuffer()) };
  const choose = (choices: ColumnChoices): Read => {
    const table = readSubscribers(source, names, choices);
    const unclear = table.columns.flatMap(({ name, isUnclear }) => (isUnclear ? name : []));
    return { table, summary: summariseColumns(table.columns), choices, unclear, choose };
  };
  return choose([]);
}

interface AddProps {
  readonly page: string;
  readonly onAdded: () => void;
}

export function AddSubscribers({ page: id, onAdded }: AddProps) {
  const [read, setRead] = useState<Read | null>(null);
  const [result, setResult] = useState<Submitted | null>(null);
  const form = useUnsaved(`subscribers of ${id}`, { addresses: '' });
  const review = async (file: File, isForAll: boolean): Promise<void> => {
    setResult(null);
    setRead(await readTable(id, file, isForAll));
  };
  const add = async (table: SubscriberTable, confirmed: boolean): Promise<void> => {
    const { submitSubscribers } = await loadReader();
    const path = route('/v1/status-pages/{id}/subscribers', { id });
    const done = submitSubscribers(table, (subscribers) =>
      write('POST', path, { subscribers, confirmed }),
    );
    setResult(await done.finally(onAdded));
    setRead(null);
    form.reset();
  };
  return (
    <Folded title="Add subscribers" note={form.isChanged && 'draft'}>
      {read === null ? (
        <>
          {form.notice}
          <Source pasted={form.field('addresses')} onRead={review} />
        </>
      ) : (
        <Review read={read} onChoose={setRead} onAdd={add} onCancel={() => setRead(null)} />
      )}
      <div role="status">
        {result !== null && <p>Added {plural(result.added, 'subscriber')}.</p>}
        {result?.warning !== undefined && <p className="warn">{result.warning}</p>}
      </div>
      <LeftOut rows={(read?.table ?? result)?.leftOut ?? []} />
    </Folded>
  );
}

interface SourceProps {
  readonly pasted: { readonly value: string; readonly onValue: (text: string) => void };
  readonly onRead: (file: File, isForAll: boolean) => Promise<void>;
}

function Source({ pasted, onRead }: SourceProps) {
  const id = useId();
  const [file, setFile] = useState<File | null>(null);
  const text = pasted.value;
  const [isForAll, setForAll] = useState(false);
  return (
    <>
      <div className="field">
        <label htmlFor={id}>Table of subscribers</label>
        <input
          id={id}
          type="file"
          accept=".csv,.tsv,.txt,.xlsx"
          onChange={({ target }) => setFile(target.files?.[0] ?? null)}
        />
        <p className="hint">CSV or xlsx, such as the export of Statuspage</p>
      </div>
      {file === null && <TextArea label="Or paste addresses" {...pasted} />}
      <div className="boxes">
        <Checkbox
          label="Notify them of everything, whatever components the table names"
          checked={isForAll}
          onCheck={setForAll}
        />
      </div>
      <div className="actions">
        <ActionButton
          disabled={file === null && text.trim() === ''}
          work={() => onRead(file ?? new File([text], 'Pasted text'), isForAll)}
        >
          Review subscribers
        </ActionButton>
      </div>
    </>
  );
}

interface ReviewProps {
  readonly read: Read;
  readonly onChoose: (read: Read) => void;
  readonly onAdd: (table: SubscriberTable, isConfirmed: boolean) => Promise<void>;
  readonly onCancel: () => void;
}

const CHOICES: readonly (readonly [ColumnChoice | '', string])[] = [
  ['', 'Choose…'],
  ['consent', 'They have agreed'],
  ['opt-out', 'They have declined'],
  ['ignore', 'Nothing about consent'],
];

function UnclearColumns({ read, onChoose }: Pick<ReviewProps, 'read' | 'onChoose'>) {
  const chosen = new Map(read.choices);
  return [...new Set([...chosen.keys(), ...read.unclear])].toSorted().map((name) => (
    <Select<ColumnChoice | ''>
      key={name}
      label={`A yes under “${name}” means`}
      value={chosen.get(name) ?? ''}
      options={CHOICES}
      onValue={(choice) => {
        const others = read.choices.filter(([column]) => column !== name);
        onChoose(read.choose(choice === '' ? others : [...others, [name, choice]]));
      }}
    />
  ));
}

function Review({ read, onChoose, onAdd, onCancel }: ReviewProps) {
  const { table, summary, unclear } = read;
  const [isConfirmed, setConfirmed] = useState(false);
  const { subscribers } = table;
  const some = subscribers.slice(0, 3).map(({ email }) => email);
  return (
    <>
      <p>
        Found {plural(subscribers.length, 'address', 'addresses')}
        {some.length > 0 && `: ${some.join(', ')}${subscribers.length > some.length ? ', …' : ''}`}
      </p>
      <p className="hint">{summary}</p>
      <UnclearColumns read={read} onChoose={onChoose} />
      <div className="boxes">
        <Checkbox
          label="They have already agreed to get these updates"
          checked={isConfirmed}
          onCheck={setConfirmed}
        />
      </div>
      <p className="hint">
        {isConfirmed
          ? 'They get no mail to confirm. This is recorded with your name.'
          : 'Each gets a mail to confirm.'}
      </p>
      {isConfirmed && unclear.length > 0 && (
        <p className="warn">Choose what a yes means first: some of them may have declined.</p>
      )}
      <div className="actions">
        <ActionButton
          className="primary"
          disabled={subscribers.length === 0 || (isConfirmed && unclear.length > 0)}
          work={() => onAdd(table, isConfirmed)}
        >
          Add {plural(subscribers.length, 'subscriber')}
        </ActionButton>
        <button type="button" onClick={onCancel}>
          Choose another table
        </button>
      </div>
    </>
  );
}

function LeftOut({ rows }: { readonly rows: readonly Note[] }) {
  if (rows.length === 0) return null;
  return (
    <>
      <p className="warn">Left out {plural(rows.length, 'row')}:</p>
      <pre className="left-out" tabIndex={0}>
        {rows.map(({ where, what }) => `${where}: ${what}`).join('\n')}
      </pre>
    </>
  );
}
