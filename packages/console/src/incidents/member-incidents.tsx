/** The outages of a composite's members, whose proofs carry its own. */
import type { IncidentDetail } from '@trustmonitor/protocol';
import { Link } from '../navigation.tsx';
import { Section } from '../parts/basics.tsx';
import { paths } from '../routes.ts';

export function MemberIncidents({ incident }: { readonly incident: IncidentDetail }) {
  const { memberIncidents = [] } = incident;
  if (memberIncidents.length === 0) return null;
  return (
    <Section
      title="Failed members"
      aside="The rule is your own word. Each member has its evidence."
    >
      <ul className="rows">
        {memberIncidents.map(({ id, monitorName }) => (
          <li key={id}>
            <Link to={paths.incident(id)} className="grow">
              <bdi>{monitorName}</bdi>
            </Link>
            <Link to={paths.evidence(id)}>View evidence</Link>
          </li>
        ))}
      </ul>
    </Section>
  );
}
