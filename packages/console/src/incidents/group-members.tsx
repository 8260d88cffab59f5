/** The members of a group: why each is in it, and when it was down. */
import { route } from '@trustmonitor/client';
import { explainMember, spanOfGroup, type IncidentResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { useNow } from '../model/now.ts';
import { showToast } from '../model/toast.ts';
import { clockOf } from '../model/words.ts';
import { Link, navigate } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Empty, Section, Table } from '../parts/basics.tsx';
import { Field } from '../parts/field.tsx';
import { Mark } from '../parts/mark.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { toneOf } from './outage.tsx';

const FIRST_ROWS = 20;
const MORE_ROWS = 100;
/** Of the group's length, shown before its beginning and after its end. */
const MARGIN = 0.15;

interface MembersProps {
  /** The member in the page's address. */
  readonly id: string;
  readonly members: readonly IncidentResource[];
  readonly onChange: () => void;
}

export function GroupMembers({ id, members, onChange }: MembersProps) {
  const mayWrite = useMay('incidents:write');
  const [text, setText] = useState('');
  const [limit, setLimit] = useState(FIRST_ROWS);
  const axis = useAxis(members);
  const names = new Map(members.map(({ monitor, monitorName }) => [monitor, monitorName]));
  const rank = (one: IncidentResource): number =>
    one === members[0] || one.state === 'open' ? 0 : 1;
  const found = members
    .filter(({ monitorName }) => monitorName.toLowerCase().includes(text.trim().toLowerCase()))
    .sort((a, b) => rank(a) - rank(b));
  const split = async (member: IncidentResource): Promise<void> => {
    await write('POST', route('/v1/incidents/{id}/split', { id: member.id }), undefined);
    showToast(`${member.monitorName} is now a separate incident.`);
    const other = members.find((one) => one !== member);
    if (member.id === id && other !== undefined) navigate(paths.group(other.id));
    else onChange();
  };
  return (
    <Section
      title="Affected"
      aside={
        mayWrite && (
          <Link to={`${paths.incidents}?merge=${members[0]?.group?.id}`}>Merge with others</Link>
        )
      }
    >
      {(members.length > FIRST_ROWS || text !== '') && (
        <Field label="Find a monitor" type="search" value={text} onValue={setText} />
      )}
      <Table
        className="group-members"
        columns={['Monitor', 'Why it is here', axis.title, 'Actions']}
      >
        {found.slice(0, limit).map((one) => (
          <tr key={one.id}>
            <th scope="row">
              <Mark tone={toneOf(one)} label={one.state} size={14} />{' '}
              <Link to={paths.incident(one.id)}>
                <bdi>{one.monitorName}</bdi>
              </Link>
            </th>
            <td className="muted">{explainMember(one, names)}</td>
            <td>
              <Bar member={one} axis={axis} />
            </td>
            <td>
              <Link to={paths.evidence(one.id)}>Evidence</Link>
              {mayWrite && (
                <ActionButton
                  className="quiet"
                  aria-label={`Split off ${one.monitorName}`}
                  work={() => split(one)}
                >
                  Split off
                </ActionButton>
              )}
            </td>
          </tr>
        ))}
      </Table>
      {found.length === 0 && <Empty>No monitor of this group matches</Empty>}
      {found.length > limit && (
        <button type="button" onClick={() => setLimit(limit + MORE_ROWS)}>
          Show more ({found.length - limit} left)
        </button>
      )}
    </Section>
  );
}

function useAxis(members: readonly IncidentResource[]) {
  const nowMs = useNow();
  const { beganAt, endedAt } = spanOfGroup(members);
  const [beganMs, endedMs] = [Date.parse(beganAt), endedAt === null ? nowMs : Date.parse(endedAt)];
  const lengthMs = Math.max(1_000, endedMs - beganMs);
  const fromMs = beganMs - lengthMs * MARGIN;
  const toMs = beganMs + lengthMs * (endedAt === null ? 1 : 1 + MARGIN);
  return {
    title: `${clockOf(new Date(fromMs))} to ${endedAt === null ? 'now' : clockOf(new Date(toMs))}`,
    percentAt: (at: string): number =>
      Math.min(99, (100 * (Date.parse(at) - fromMs)) / (toMs - fromMs)),
  };
}

function Bar({
  member,
  axis,
}: {
  readonly member: IncidentResource;
  readonly axis: ReturnType<typeof useAxis>;
}) {
  const [began, ended] = [member.beganAt, member.endedAt];
  const [from, to] = [axis.percentAt(began), ended === null ? 100 : axis.percentAt(ended)];
  const words = `Down from ${clockOf(new Date(began))} to ${ended === null ? 'now' : clockOf(new Date(ended))}`;
  return (
    <svg className={`outage-bar ${member.kind}`} role="img">
      <title>{words}</title>
      <rect x={`${from}%`} width={`${Math.max(1, to - from)}%`} height="100%" />
    </svg>
  );
}
