/** The page of an incident group: what is affected, who responded, and what customers see. */
import { route } from '@trustmonitor/client';
import {
  listGroupChanges,
  listResponses,
  type IncidentGroupResource,
} from '@trustmonitor/protocol';
import { useEffect, useState } from 'react';
import { useResource } from '../api/resource.ts';
import { channelNameOf } from '../model/channel-name.ts';
import { eventsOfEntry, type TimelineEvent } from '../model/timeline.ts';
import { clockOf } from '../model/words.ts';
import { PageState, Section } from '../parts/basics.tsx';
import { useNameOf } from '../parts/person.tsx';
import { Customers } from './customers.tsx';
import { GroupHead } from './group-head.tsx';
import { GroupMembers } from './group-members.tsx';
import { IncidentPage, MeasuredUpdates, Timeline } from './incident.tsx';
import { WriteUp } from './write-up.tsx';

/** A larger group only polls: each of its members' events would read all of them again. */
const MAX_LIVE = 100;
const MAX_EVENTS = 12;

export function GroupPage({ id }: { readonly id: string }) {
  const [isLive, setLive] = useState(true);
  const read = useResource(route('/v1/incidents/{id}/group', { id }), {
    on: ({ type }) => isLive && type.startsWith('incident.'),
    everyMs: 5_000,
  });
  const { data: group, reload } = read;
  const size = group?.members.length ?? 0;
  useEffect(() => setLive(size <= MAX_LIVE), [size]);
  const lead = group?.members[0];
  if (group === null || lead === undefined) return <PageState of={read} />;
  if (size === 1) return <IncidentPage id={id} />;
  const isOpen = group.members.some(({ state }) => state === 'open');
  return (
    <>
      <PageState of={read} />
      <GroupHead group={group} lead={lead} />
      <div className="columns incident-group">
        <div>
          <GroupMembers id={id} members={group.members} onChange={reload} />
          <MeasuredUpdates id={lead.id} state={isOpen ? 'open' : 'resolved'} />
          {!isOpen && <WriteUp id={lead.id} />}
        </div>
        <div>
          <Response group={group} />
          <Customers id={lead.id} />
        </div>
      </div>
    </>
  );
}

function Response({
  group: { members, timeline, next },
}: {
  readonly group: IncidentGroupResource;
}) {
  const nameOf = useNameOf();
  const [isWhole, setWhole] = useState(false);
  const changes = listGroupChanges(members).map(
    ({ at, isEnd, text }) =>
      ({ at, kind: isEnd ? 'resolved' : 'record', tone: null, title: text, detail: '' }) as const,
  );
  const events = [
    ...changes,
    ...listResponses(timeline).flatMap((entry) => eventsOfEntry(entry, nameOf)),
  ]
    .map((event): TimelineEvent => ({ ...event, afterMs: null }))
    .sort((a, b) => a.at.localeCompare(b.at));
  const hidden = isWhole ? 0 : Math.max(0, events.length - MAX_EVENTS);
  return (
    <Section
      title="Response"
      aside={
        hidden > 0 && (
          <button type="button" onClick={() => setWhole(true)}>
            Show {hidden} earlier
          </button>
        )
      }
    >
      <Timeline events={events.slice(hidden)} />
      {next !== null && (
        <p className="warn">
          Next, at {clockOf(new Date(next.at))}:{' '}
          <bdi>{next.channels.map(channelNameOf).join(', ')}</bdi>
        </p>
      )}
    </Section>
  );
}
