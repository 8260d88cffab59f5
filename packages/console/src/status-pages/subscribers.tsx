/** The subscribers of a status page. */
import { route } from '@trustmonitor/client';
import type { PageSubscriber, StatusPage } from '@trustmonitor/protocol';
import { useState } from 'react';
import { remove } from '../api/client.ts';
import { useLastSeen, useResource } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { ErrorMessage, Section } from '../parts/basics.tsx';
import { Field } from '../parts/field.tsx';
import { AddSubscribers } from './add-subscribers.tsx';

/** More are found by their address. */
const MAX_LISTED = 50;

export function Subscribers({ page: { id, updates } }: { readonly page: StatusPage }) {
  const [search, setSearch] = useState('');
  const query = { id, limit: MAX_LISTED, total: true, search: search.trim() || undefined };
  const list = useResource(route('/v1/status-pages/{id}/subscribers', query));
  const { error, reload } = list;
  const { data: found = [], total } = useLastSeen(list) ?? {};
  const more = (total ?? 0) - found.length;
  const drop = (subscriber: string): Promise<void> =>
    remove(route('/v1/status-pages/{id}/subscribers/{subscriber}', { id, subscriber })).then(
      reload,
    );
  return (
    <Section title="Subscribers" aside={total}>
      <ErrorMessage error={error} retry={reload} />
      {updates?.channel !== undefined && <AddSubscribers page={id} onAdded={reload} />}
      {total === 0 && search === '' && <p className="muted">No subscribers yet.</p>}
      {(more > 0 || search !== '' || (list.data === null && total !== undefined)) && (
        <Field
          label="Find a subscriber"
          type="search"
          value={search}
          onValue={setSearch}
          // Enter would save the page.
          onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
        />
      )}
      <ul className="rows">
        {found.map((one) => (
          <SubscriberRow key={one.id} subscriber={one} onRemove={() => drop(one.id)} />
        ))}
      </ul>
      {more > 0 && <p className="muted">And {more} more.</p>}
    </Section>
  );
}

interface RowProps {
  readonly subscriber: PageSubscriber;
  readonly onRemove: () => Promise<void>;
}

function SubscriberRow({ subscriber, onRemove }: RowProps) {
  const { kind, address, components, confirmedAt, confirmedBy, suspendedAt, lastError } =
    subscriber;
  return (
    <li>
      <span className="grow">
        <bdi>{address}</bdi>
        {components && <span className="muted"> only {components.join(', ')}</span>}
        {confirmedBy !== undefined && <span className="muted"> (confirmed by {confirmedBy})</span>}
        {lastError !== null && <span className="muted"> {lastError}</span>}
      </span>
      {suspendedAt !== null && <span className="tag warn">suspended</span>}
      <span className="tag">{confirmedAt === null ? `${kind}, unconfirmed` : kind}</span>
      <ActionButton work={onRemove}>Remove</ActionButton>
    </li>
  );
}
