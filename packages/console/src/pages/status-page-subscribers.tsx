/** The subscribers of a status page. */
import type { PageSubscriber } from '@trustmonitor/protocol';
import { remove } from '../api/client.ts';
import { useAll } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { ErrorMessage, Section } from '../parts/basics.tsx';

export function Subscribers({ page }: { readonly page: string }) {
  const path = `/v1/status-pages/${page}/subscribers`;
  const { data, error, reload } = useAll<PageSubscriber>(path, Infinity);
  return (
    <Section title="Subscribers" aside={data?.length}>
      <ErrorMessage error={error} retry={reload} />
      {data?.length === 0 && <p className="muted">No subscribers yet.</p>}
      <ul className="rows">
        {data?.map(({ id, kind, address, confirmedAt }) => (
          <li key={id}>
            <span className="grow">
              <bdi>{address}</bdi>
            </span>
            <span className="tag">{confirmedAt === null ? `${kind}, unconfirmed` : kind}</span>
            <ActionButton
              confirm="Remove this subscriber?"
              work={() => remove(`${path}/${id}`).then(reload)}
            >
              Remove
            </ActionButton>
          </li>
        ))}
      </ul>
    </Section>
  );
}
