/** The On call page: who it is now and next, each rotation's calendar, and the user's own channels. */
import { route } from '@trustmonitor/client';
import { DAY_MS, type OnCallResource } from '@trustmonitor/protocol';
import { useEffect, useState } from 'react';
import { remove } from '../api/client.ts';
import { reloadAll, useResource } from '../api/resource.ts';
import { History } from '../changes/history.tsx';
import { setQuery, useQuery } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Empty, LoadState, PageHead, Section } from '../parts/basics.tsx';
import { useMay, useSession } from '../session.tsx';
import { Caveats, OverrideForm, Overrides } from '../recipients/overrides.tsx';
import { Calendar } from './calendar.tsx';
import { LinkChatUser } from './chat-users.tsx';
import { Conversion } from './conversion.tsx';
import { Duty, listNames } from './duty.tsx';
import { Escalations } from './escalations.tsx';
import { GapCount, Gaps } from './gaps.tsx';
import { OwnOnCallSections } from './own.tsx';
import { EditRotation, RotationForm } from './rotation-form.tsx';
import { OWN_ZONE, inputTime } from '../recipients/times.ts';
import { stretchOf, type Stretch } from './weeks.ts';
import { serverNow } from '../model/server-time.ts';
import { withLocalTimes } from '../model/words.ts';

export function OnCallPage() {
  const rotations = useResource('/v1/on-call', { everyMs: 30_000 });
  const mayWrite = useMay('channels:write');
  const { user } = useSession();
  const [isAdding, setAdding] = useState(false);
  // A runbook's button leads to the form of an override.
  const asked = useQuery().get('do');
  const chatCode = useQuery().get('chat');
  const all = rotations.data?.data;
  const add = (
    <button type="button" className="primary" onClick={() => setAdding(true)}>
      Add rotation
    </button>
  );
  const mayReadRouting = useMay('channels:read');
  const gaps = useResource(mayReadRouting ? '/v1/gaps' : null, { everyMs: 30_000 });
  // Rotations and personal channels change the routing, and whom it reaches.
  const [changes, setChanges] = useState(0);
  const reload = (): void => {
    setChanges((count) => count + 1);
    reloadAll();
  };
  const close = (): void => {
    setAdding(false);
    reload();
  };
  return (
    <>
      <PageHead
        title="On call"
        lead={
          <p>
            Times are in {OWN_ZONE}. <GapCount gaps={gaps} />
          </p>
        }
        actions={mayWrite && !isAdding && add}
      />
      {chatCode !== null && <LinkChatUser code={chatCode} />}
      {isAdding && (
        <Section title="New rotation">
          <RotationForm stored={null} onDone={close} />
        </Section>
      )}
      {all !== undefined && all.length > 0 && <Duty rotations={all} />}
      <LoadState of={rotations} />
      {all?.length === 0 && !isAdding && (
        <Empty>No rotations yet. In a rotation, people take turns to get the alerts.</Empty>
      )}
      {all?.map((one, i) => (
        <RotationSection
          key={one.id}
          rotation={one}
          names={listNames(all)}
          isAsked={asked === 'override' && i === 0}
          reload={reload}
        />
      ))}
      {(all !== undefined || rotations.error !== null) && <Gaps gaps={gaps} />}
      {mayReadRouting && <Escalations key={changes} onChanged={reloadAll} />}
      {user !== undefined && <OwnOnCallSections onChanged={reload} />}
    </>
  );
}

interface Props {
  readonly rotation: OnCallResource;
  readonly names: readonly string[];
  /** Whether a link asks for its override form. */
  readonly isAsked: boolean;
  readonly reload: () => void;
}

const timesOf = ({ fromMs, untilMs }: Stretch) => ({
  from: inputTime(fromMs),
  until: inputTime(untilMs),
});
const nextDay = () => timesOf({ fromMs: serverNow(), untilMs: serverNow() + DAY_MS });

/** The times of the override that is being written; null while its form is closed. */
function useChosenTimes(isAsked: boolean, mayRespond: boolean) {
  const [times, setTimes] = useState<ReturnType<typeof timesOf> | null>(null);
  // Each choice gives the form the focus again.
  const [choices, setChoices] = useState(0);
  const choose = (chosen: ReturnType<typeof timesOf>): void => {
    setTimes(chosen);
    setChoices((count) => count + 1);
  };
  useEffect(() => {
    if (!isAsked) return;
    if (mayRespond) choose(nextDay());
    setQuery({ do: null });
  }, [isAsked, mayRespond]);
  return { times, setTimes, choices, choose };
}

function RotationSection({ rotation, names, isAsked, reload }: Props) {
  const { id, name, shifts, calendar } = rotation;
  const [mayWrite, mayRespond] = [useMay('channels:write'), useMay('incidents:write')];
  const [opened, setOpened] = useState<'edit' | 'convert' | null>(null);
  const { times, setTimes, choices, choose } = useChosenTimes(isAsked, mayRespond);
  const path = route('/v1/rotations/{id}', { id });
  const close = (): void => {
    setOpened(null);
    reload();
  };
  const opener = (form: typeof opened, words: string) => (
    <button type="button" aria-expanded={opened === form} onClick={() => setOpened(form)}>
      {words}
    </button>
  );
  const tools = (
    <div className="actions">
      {mayRespond && (
        <button type="button" aria-expanded={times !== null} onClick={() => choose(nextDay())}>
          Add override
        </button>
      )}
      {mayWrite && opener('edit', 'Edit rotation')}
      {mayWrite && calendar && opener('convert', 'Convert to turns')}
      {mayWrite && (
        <ActionButton className="quiet" work={() => remove(path).then(reload)}>
          Delete
        </ActionButton>
      )}
    </div>
  );
  return (
    <Section title={name} aside={tools}>
      {opened === 'convert' && <Conversion id={id} onDone={close} />}
      {opened === 'edit' && <EditRotation id={id} onDone={close} />}
      <Calendar
        shifts={shifts}
        names={names}
        draft={times && stretchOf(times)}
        onChoose={mayRespond ? (stretch) => choose(timesOf(stretch)) : null}
      />
      {times !== null && (
        <OverrideForm
          rotation={rotation}
          times={times}
          onTimes={setTimes}
          focusKey={choices}
          onDone={() => {
            setTimes(null);
            reload();
          }}
        />
      )}
      <Overrides rotation={rotation} reload={reload} />
      <Problems rotation={rotation} />
      {mayWrite && <History path={path} mayRestore version={opened} onRestored={reload} />}
    </Section>
  );
}

function Problems({ rotation: { warning, routed, calendar, shifts } }: Pick<Props, 'rotation'>) {
  const people = shifts.flatMap((shift) => shift.people);
  const unreachable = people.flatMap(({ name, problem }) =>
    problem === null ? [] : `${name} ${problem}.`,
  );
  return (
    <>
      {warning !== null && <p className="duty-warning">{withLocalTimes(warning)}.</p>}
      {!routed && (
        <p className="duty-warning">
          No escalation or routing rule names it, so it gets no alerts.
        </p>
      )}
      {calendar?.skipped.map((event) => (
        <p key={event} className="warn">
          Skipped in its calendar: <bdi>{event}</bdi>.
        </p>
      ))}
      {unreachable.length > 0 && <p className="warn">{[...new Set(unreachable)].join(' ')}</p>}
      <Caveats emails={people.map(({ email }) => email)} />
    </>
  );
}
