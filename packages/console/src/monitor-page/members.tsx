/** The members of a composite, with their states. */
import { useMembers } from '../api/members.ts';
import { Link } from '../navigation.tsx';
import { LoadState, Section } from '../parts/basics.tsx';
import { StatusBadge } from '../parts/mark.tsx';
import { paths } from '../routes.ts';

export function MemberSection({ id }: { readonly id: string }) {
  const members = useMembers(id);
  return (
    <Section title="Members" aside={members.data?.summary}>
      <LoadState of={members} />
      <ul className="rows">
        {members.data?.data.map(({ id: member, name, state, openIncident }) => (
          <li key={member}>
            <Link to={paths.monitor(member)} className="grow">
              <bdi>{name}</bdi>
            </Link>
            {openIncident !== null && <Link to={paths.incident(openIncident)}>View incident</Link>}
            <StatusBadge tone={state} />
          </li>
        ))}
      </ul>
    </Section>
  );
}
