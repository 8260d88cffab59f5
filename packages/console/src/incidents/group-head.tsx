/** The sticky header of a group's page: what is wrong, and the actions on all of its members. */
import {
  measureGroup,
  spanOfGroup,
  type IncidentGroupResource,
  type IncidentResource,
} from '@trustmonitor/protocol';
import { useState } from 'react';
import { acknowledge } from '../api/actions.ts';
import { reloadAll } from '../api/resource.ts';
import { labelAcknowledge, needsAnswer } from '../model/incident-group.ts';
import { useNow } from '../model/now.ts';
import { shortReason } from '../model/reason.ts';
import { clockOf, lasted, plural, regionShare, roughly } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { AckControls, AckUntil } from '../parts/acknowledgement.tsx';
import { ActionButton } from '../parts/act.tsx';
import { EscalateButton } from '../parts/escalate.tsx';
import { Mark } from '../parts/mark.tsx';
import { Person } from '../parts/person.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { PostUpdate } from '../status-pages/post-update.tsx';
import { Opened, TextForm } from './head.tsx';
import { toneOf, Unobserved } from './outage.tsx';
import { tellCause } from './tell-cause.ts';

interface HeadProps {
  readonly group: IncidentGroupResource;
  readonly lead: IncidentResource;
}

const MAX_NAMED = 3;

type Action = 'update' | 'note';

export function GroupHead({ group, lead }: HeadProps) {
  const mayWrite = useMay('incidents:write');
  const [action, setAction] = useState<Action | null>(null);
  const { members } = group;
  const open = members.filter(({ state }) => state === 'open');
  // Once the cause has recovered, the page is about what is still down.
  const first = open.find(({ planned }) => planned !== true) ?? open[0] ?? lead;
  const waiting = members.find(needsAnswer);
  const done = (): void => {
    setAction(null);
    reloadAll();
  };
  const opener = (wanted: Action, words: string) => (
    <button
      type="button"
      aria-expanded={action === wanted}
      onClick={() => setAction(action === wanted ? null : wanted)}
    >
      {words}
    </button>
  );
  return (
    <>
      <p className="over">
        <Link to={paths.incidents}>Incidents</Link>
      </p>
      <header className={`incident-head tone-${toneOf(first)}`}>
        <div>
          <Title first={first} members={open.length > 0 ? open : members} />
          <Summary group={group} lead={first} />
        </div>
        <div className="actions">
          {mayWrite && (
            <>
              {waiting !== undefined && (
                <ActionButton className="primary" work={() => acknowledge(waiting).then(reloadAll)}>
                  {labelAcknowledge(waiting)}
                </ActionButton>
              )}
              {opener('update', 'Post update')}
              {opener('note', 'Add note')}
              <EscalateButton
                alert={{ ...first, hasNextStep: group.hasNextStep }}
                onChange={reloadAll}
              />
              <AckControls alert={waiting ?? first} onChange={reloadAll} />
            </>
          )}
        </div>
      </header>
      {action !== null && (
        <Opened key={action}>
          {action === 'update' && <PostUpdate incident={lead.id} onDone={done} />}
          {action === 'note' && (
            <TextForm action="note" id={lead.id} onDone={done} onCancel={done} />
          )}
        </Opened>
      )}
    </>
  );
}

function Title({
  first,
  members,
}: {
  readonly first: IncidentResource;
  readonly members: readonly IncidentResource[];
}) {
  const others = new Set(members.map(({ monitor }) => monitor)).size - 1;
  return (
    <h1>
      <Mark tone={toneOf(first)} label={first.state} size={20} />{' '}
      <span>
        <bdi>{first.monitorName}</bdi> {first.state === 'open' ? 'is' : 'was'}{' '}
        {first.kind === 'partial' ? 'partly down' : 'down'}
        {others > 0 && `, and ${plural(others, 'monitor')} with it`}
      </span>
    </h1>
  );
}

function nameSome(members: readonly IncidentResource[]): string {
  const names = members.slice(0, MAX_NAMED).map(({ monitorName }) => monitorName);
  const more = members.length - names.length;
  return names.join(', ') + (more > 0 ? ` and ${more} more` : '');
}

function Summary({ group: { members }, lead }: HeadProps) {
  const { beganAt, endedAt } = spanOfGroup(members);
  const { lengthMs, unobservedMs } = measureGroup(members, useNow());
  const { reason, regionsDown, regions } = lead;
  const { acknowledged } = lead;
  const waiting = members.filter(needsAnswer);
  const { sentence } = tellCause(lead);
  return (
    <>
      <p>
        {endedAt === null ? 'Since' : 'From'} {clockOf(new Date(beganAt))}, for{' '}
        {endedAt === null ? roughly(lengthMs) : lasted(lengthMs)}
        {unobservedMs > 0 && <Unobserved incident={{ unobservedMs }} />}
        {' · '}
        <b>{shortReason(reason)}</b> in {regionShare(regionsDown.length, regions.length)}
        {acknowledged !== null && (
          <>
            {' · '}Acknowledged by <Person actor={acknowledged.by} />
            <AckUntil alert={lead} />
            {waiting.length > 0 && <bdi>, except {nameSome(waiting)}</bdi>}
          </>
        )}
      </p>
      {sentence !== null && <p>{sentence}</p>}
    </>
  );
}
