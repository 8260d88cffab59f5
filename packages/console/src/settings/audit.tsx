/** The audit log. Its filters are kept in the URL. */
import { route } from '@trustmonitor/client';
import { useId, type SubmitEvent } from 'react';
import { setQuery, useQuery } from '../navigation.tsx';
import { LoadState, PageHead, Section } from '../parts/basics.tsx';
import { Field } from '../parts/field.tsx';
import { useFields } from '../parts/form.tsx';
import { Moment } from '../parts/time.tsx';
import { More, useList } from '../parts/more.tsx';
import { UUID } from '../routes.ts';
import { eventWords } from '../model/words.ts';
import { useMonitorNames } from '../api/overview.ts';
import { useFirstPage } from '../api/resource.ts';
import { Suggestions } from '../parts/entries.tsx';

/** Exact matches; empty fields match everything. */
interface AuditFilter {
  readonly actor: string;
  readonly action: string;
  readonly subject: string;
}

export function AuditPage() {
  const query = useQuery();
  const asked = (name: keyof AuditFilter): string => query.get(name)?.trim() ?? '';
  const filter = { actor: asked('actor'), action: asked('action'), subject: asked('subject') };
  const key = JSON.stringify(filter);
  return (
    <>
      <PageHead
        title="Change history"
        lead="Who changed what. Entries are never changed or deleted."
      />
      <Section title="Entries">
        <Filter key={`of ${key}`} filter={filter} />
        <Entries key={key} filter={filter} />
      </Section>
    </>
  );
}

function Filter({ filter }: { readonly filter: AuditFilter }) {
  const { values, field } = useFields(filter);
  const recent = useFirstPage(route('/v1/audit', { limit: 200 })).data ?? [];
  const list = useId();
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    setQuery({ ...values });
  };
  return (
    <form className="form-row" role="search" onSubmit={submit}>
      <Field label="User" list={`${list}actor`} {...field('actor')} placeholder="anybody" />
      <Field label="Action" list={`${list}action`} {...field('action')} placeholder="any" />
      <Field label="Target" list={`${list}subject`} {...field('subject')} placeholder="anything" />
      {(['actor', 'action', 'subject'] as const).map((name) => (
        <Suggestions key={name} id={list + name} values={recent.map((entry) => entry[name])} />
      ))}
      <button type="submit">Show</button>
    </form>
  );
}

function Entries({ filter }: { readonly filter: AuditFilter }) {
  const nameOf = useMonitorNames();
  const given = Object.entries<string>({ ...filter }).filter(([, value]) => value !== '');
  const audit = useList(route('/v1/audit', Object.fromEntries(given)), 50, {
    everyMs: 10_000,
  });
  return (
    <>
      <LoadState of={audit} />
      {audit.data?.length === 0 && <p className="muted">No matching entries</p>}
      <ul className="rows audit">
        {audit.data?.map(({ id, at, actor, action, subject, address }) => (
          <li key={id}>
            <div className="grow">
              <b>{eventWords(action)}</b>{' '}
              {!UUID.test(subject) && (
                <bdi>{/^(?:monitor|check)\./.test(action) ? nameOf(subject) : subject}</bdi>
              )}
              <p className="muted">
                <bdi>{actor}</bdi>
                {address !== null && ` from ${address}`} · <Moment at={at} />
              </p>
            </div>
            <button
              type="button"
              className="quiet"
              title={subject}
              onClick={() => setQuery({ subject })}
            >
              Same target
            </button>
          </li>
        ))}
      </ul>
      <More list={audit} what="changes" />
    </>
  );
}
