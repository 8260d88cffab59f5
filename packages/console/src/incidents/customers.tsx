/** What customers see of an incident group, and which clients have no update yet. */
import type { AffectedClient, OngoingIncident } from '@trustmonitor/protocol';
import { useState, type ReactNode } from 'react';
import { reloadAll } from '../api/resource.ts';
import { served } from '../base.ts';
import { clockOf, plural } from '../model/words.ts';
import { LoadState, Section } from '../parts/basics.tsx';
import { ClientLink } from '../parts/client.tsx';
import { useMay } from '../session.tsx';
import { useEntries } from '../status-pages/entries.ts';
import { PostUpdate } from '../status-pages/post-update.tsx';

export function Customers({ id }: { readonly id: string }) {
  const read = useEntries(id);
  if (!useMay('pages:read')) return null;
  const { data: entries = [], clients = [] } = read.data ?? {};
  const withoutPage = clients.filter((one) => entries.every(({ client }) => client !== one.id));
  return (
    <Section title="What customers see">
      <LoadState of={read} />
      {read.data !== null && entries.length === 0 && (
        <p className="muted">None of your status pages shows these outages.</p>
      )}
      {entries.map((entry) => (
        <Entry key={`${entry.page} ${entry.id}`} {...entry} />
      ))}
      {withoutPage.map((client) => (
        <ClientEntry key={client.id} {...client} />
      ))}
    </Section>
  );
}

function Entry(entry: OngoingIncident) {
  const { id, page, pageTitle = page, draft, declared, title, openedAt, updates = 0 } = entry;
  return (
    <Audience name={pageTitle} incident={id} isDeclared={declared} updates={updates}>
      <a href={served(`/status/${page}/incidents/${id}.html`)}>
        <b>
          <bdi>{title}</bdi>
        </b>
      </a>
      <p className="muted">
        One entry on <bdi>{pageTitle}</bdi>
        {draft === true && ' (a draft)'}, from {clockOf(new Date(entry.beganAt ?? openedAt))}.
      </p>
    </Audience>
  );
}

function ClientEntry({ id, name, incident, updates }: AffectedClient) {
  return (
    <Audience name={name} incident={incident} isDeclared={false} updates={updates}>
      <b>
        <ClientLink id={id} />
      </b>
      <p className="muted">
        No status page shows this outage. Its report uses an update as the cause.
      </p>
    </Audience>
  );
}

interface AudienceProps {
  readonly name: string;
  /** Where an update reaches this audience. */
  readonly incident: string;
  readonly isDeclared: boolean;
  readonly updates: number;
  readonly children: ReactNode;
}

function Audience({ name, incident, isDeclared, updates, children }: AudienceProps) {
  const mayPost = useMay('incidents:write');
  const [isPosting, setPosting] = useState(false);
  const done = (): void => {
    setPosting(false);
    reloadAll();
  };
  return (
    <div className="public-entry" role="group" aria-label={name}>
      {children}
      <div className="actions">
        <span className={updates === 0 ? 'grow warn' : 'grow muted'}>
          {updates === 0 ? 'No update yet' : plural(updates, 'update')}.
        </span>
        {mayPost && !isPosting && (
          <button type="button" onClick={() => setPosting(true)}>
            Write update
          </button>
        )}
      </div>
      {isPosting && <PostUpdate incident={incident} isDeclared={isDeclared} onDone={done} />}
    </div>
  );
}
