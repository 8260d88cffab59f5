/** The subscribers of a status page. */
import type { PageSubscriber } from '@trustmonitor/protocol';
import { remove } from '../api/client.ts';
import { useAll } from '../api/resource.ts';
import { ActButton } from '../parts/act.tsx';
import { Fault, Section } from '../parts/basics.tsx';

export function Subscribers({ page }: { readonly page: string }) {
  const path = `/v1/status-pages/${page}/subscribers`;
  const { data, error, reload } = useAll<PageSubscriber>(path, Infinity);
  return (
    <Section title="Subscribers" aside={data?.length}>
      <Fault error={error} retry={reload} />
      {data?.length === 0 && <p className="muted">No subscribers yet.</p>}
      <ul className="rows">
        {data?.map(({ id, kind, address, confirmedAt }) => (
          <li key={id}>
            <span className="grow">
              <bdi>{address}</bdi>
            </span>
            <span className="tag">{confirmedAt === null ? `${kind}, unconfirmed` : kind}</span>
            <ActButton
              confirm="Remove this subscriber?"
              work={() => remove(`${path}/${id}`).then(reload)}
            >
              Remove
            </ActButton>
          </li>
        ))}
      </ul>
    </Section>
  );
}
