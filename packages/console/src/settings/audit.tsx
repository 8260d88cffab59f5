/** The change history. Its search is kept in the URL. */
import { route, type Address } from '@trustmonitor/client';
import { AUDIT_CSV, describeAuditEntry, type AuditResource } from '@trustmonitor/protocol';
import type { SubmitEvent } from 'react';
import { getAll } from '../api/client.ts';
import { setQuery, useQuery } from '../navigation.tsx';
import { LoadState, PageHead, Section } from '../parts/basics.tsx';
import { Field } from '../parts/field.tsx';
import { useFields } from '../parts/form.tsx';
import { Moment } from '../parts/time.tsx';
import { More, useList } from '../parts/more.tsx';
import { CsvButton } from '../period/csv-button.tsx';

export function AuditPage() {
  const query = useQuery();
  const [q, subject] = [query.get('q')?.trim() ?? '', query.get('subject') ?? ''];
  const path = route('/v1/audit', { ...(q !== '' && { q }), ...(subject !== '' && { subject }) });
  return (
    <>
      <PageHead
        title="Change history"
        lead="Who changed what. Entries are never changed or deleted."
        actions={
          <CsvButton
            name="change-history"
            columns={AUDIT_CSV}
            read={() => getAll(path, Infinity)}
          />
        }
      />
      <Section title="Entries">
        <Search key={`for ${q}`} q={q} subject={subject} />
        <Entries key={path} path={path} isSearch={q !== ''} isOfOneTarget={subject !== ''} />
      </Section>
    </>
  );
}

function Search({ q, subject }: { readonly q: string; readonly subject: string }) {
  const { values, field } = useFields({ q });
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    setQuery({ ...values });
  };
  return (
    <form className="form-row" role="search" onSubmit={submit}>
      <Field label="Search" {...field('q')} maxLength={200} placeholder="token revoked" />
      <button type="submit">Search</button>
      {subject !== '' && (
        <button type="button" onClick={() => setQuery({ subject: '' })}>
          Show all targets
        </button>
      )}
    </form>
  );
}

interface EntriesProps {
  readonly path: Address<'/v1/audit'>;
  readonly isSearch: boolean;
  readonly isOfOneTarget: boolean;
}

function Entries({ path, isSearch, isOfOneTarget }: EntriesProps) {
  // A search may read the whole history, which is too much to repeat.
  const audit = useList(path, 50, isSearch ? {} : { everyMs: 10_000 });
  return (
    <>
      <LoadState of={audit} />
      {audit.data?.length === 0 && <p className="muted">No matching entries</p>}
      <ul className="rows audit">
        {audit.data?.map((entry) => (
          <li key={entry.id}>
            <Entry entry={entry} />
            {!isOfOneTarget && (
              <button
                type="button"
                className="quiet"
                onClick={() => setQuery({ subject: entry.subject, q: '' })}
              >
                Same target
              </button>
            )}
          </li>
        ))}
      </ul>
      <More list={audit} what="changes" />
    </>
  );
}

function Entry({ entry }: { readonly entry: AuditResource }) {
  const { who, action, target, details } = describeAuditEntry(entry);
  return (
    <div className="grow">
      <b>{action}</b> <bdi>{target}</bdi>
      {details.map((line) => (
        <p key={line}>{line}</p>
      ))}
      <p className="muted">
        <bdi>{who}</bdi>
        {entry.address !== null && ` from ${entry.address}`} · <Moment at={entry.at} />
      </p>
    </div>
  );
}
