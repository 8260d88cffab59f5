/** The sticky header of an incident's page: what is wrong, and what to do next. */
import { route } from '@trustmonitor/client';
import { describeUnsigned, findMark, type IncidentDetail } from '@trustmonitor/protocol';
import { useEffect, useRef, useState, type ReactNode } from 'react';
import { acknowledge } from '../api/actions.ts';
import { write } from '../api/client.ts';
import { Link, setQuery, useQuery } from '../navigation.tsx';
import { AckUntil } from '../parts/acknowledgement.tsx';
import { ActionButton } from '../parts/act.tsx';
import { TextArea } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { Mark } from '../parts/mark.tsx';
import { Person } from '../parts/person.tsx';
import { Ago, Moment } from '../parts/time.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { PostUpdate } from '../status-pages/post-update.tsx';
import { linkPeriod, surround } from '../model/period.ts';
import { useNow } from '../model/now.ts';
import { channelNameOf } from '../model/channel-name.ts';
import { groupOf, labelAcknowledge, nameGroup } from '../model/incident-group.ts';
import { isFailing } from '../model/delivery.ts';
import { Lasted, Planned, Unobserved, toneOf } from './outage.tsx';
import { SendProof, SharedProof } from '../evidence/send-proof.tsx';
import { CorrectionForm, MarkedAs } from './correction.tsx';

const ACTIONS = ['note', 'update', 'resolve', 'share', 'correct'] as const;
type Action = (typeof ACTIONS)[number];

/** The open form is in the address, so that a link can lead to it through a sign-in. */
const setAction = (action: Action | null): void => setQuery({ do: action });

interface HeadProps {
  readonly incident: IncidentDetail;
  readonly onDone: () => void;
}

export function IncidentHead({ incident, onDone }: HeadProps) {
  const mayWrite = useMay('incidents:write');
  const asked = useQuery().get('do');
  const action = ACTIONS.find((one) => mayWrite && one === asked) ?? null;
  const done = (): void => {
    setAction(null);
    onDone();
  };
  const tone = toneOf(incident);
  return (
    <>
      <p className="over">
        <Link to={paths.incidents}>Incidents</Link> /{' '}
        <Link to={paths.monitor(incident.monitor)}>
          <bdi>{incident.monitorName}</bdi>
        </Link>
      </p>
      <header className={`incident-head tone-${tone}`}>
        <div>
          <h1>
            <Mark tone={tone} label={incident.state} size={20} /> <bdi>{incident.monitorName}</bdi>
          </h1>
          <Summary incident={incident} />
          <PeriodLink incident={incident} />
          {incident.unsigned && <p>{describeUnsigned(incident.unsigned)}</p>}
          <MarkedAs incident={incident} />
          <PartOf incident={incident} />
          <Undelivered incident={incident} />
        </div>
        {mayWrite && <Actions incident={incident} action={action} onDone={onDone} />}
      </header>
      {action !== 'share' && incident.proofLink !== undefined && incident.proofLink !== null && (
        <SharedProof incident={incident} onDone={onDone} link={incident.proofLink} />
      )}
      {action !== null && (
        <Opened key={action}>
          {action === 'share' && (
            <SendProof
              incident={incident}
              isLinking
              onDone={onDone}
              onLinking={() => setAction(null)}
            />
          )}
          {action === 'correct' && (
            <CorrectionForm incident={incident} onDone={done} onCancel={() => setAction(null)} />
          )}
          {action === 'update' && <PostUpdate incident={incident.id} onDone={done} />}
          {(action === 'note' || action === 'resolve') && (
            <TextForm
              action={action}
              id={incident.id}
              onDone={done}
              onCancel={() => setAction(null)}
            />
          )}
        </Opened>
      )}
    </>
  );
}

/** The buttons stay on the screen while the page scrolls, so their form may open far from it. */
export function Opened({ children }: { readonly children: ReactNode }) {
  const frame = useRef<HTMLDivElement>(null);
  useEffect(() => {
    window.scrollTo(0, 0);
    const text = frame.current?.querySelector('textarea');
    (text ?? frame.current)?.focus();
    text?.setSelectionRange(text.textLength, text.textLength);
  }, []);
  return (
    <div ref={frame} className="incident-form" tabIndex={-1}>
      {children}
    </div>
  );
}

function PeriodLink({ incident }: Pick<HeadProps, 'incident'>) {
  const [end, nowMs] = [incident.endedAt, useNow(60_000)];
  const period = surround(Date.parse(incident.beganAt), end === null ? nowMs : Date.parse(end));
  return (
    <p>
      <Link to={linkPeriod(paths.monitor(incident.monitor), period)}>
        View checks of this period
      </Link>
    </p>
  );
}

function PartOf({ incident }: Pick<HeadProps, 'incident'>) {
  if (groupOf(incident) === null) return null;
  return (
    <p>
      Part of the group{' '}
      <Link to={paths.group(incident.id)}>
        <bdi>{nameGroup(incident)}</bdi>
      </Link>
    </p>
  );
}

function Undelivered({ incident: { state, alerts } }: Pick<HeadProps, 'incident'>) {
  const [first, ...others] = alerts.filter(isFailing);
  if (state !== 'open' || first === undefined) return null;
  return (
    <p className="undelivered">
      Could not notify <bdi>{channelNameOf(first)}</bdi>
      {others.length > 0 && ` and ${others.length} more`}
    </p>
  );
}

function Summary({ incident }: Pick<HeadProps, 'incident'>) {
  const { state, kind, planned, maintenance, regionsDown, regions, acknowledged } = incident;
  const outage = kind === 'partial' ? 'Partly down' : 'Down';
  return (
    <p>
      <b>{planned === true ? 'In maintenance' : outage}</b> for <Lasted incident={incident} />
      <Unobserved incident={incident} />
      {incident.unobservedFrom &&
        `, then no longer observed from ${incident.unobservedFrom.join(', ')}`}
      {state === 'resolved' && !incident.unobservedFrom && (
        <>
          , <span className="state-resolved">resolved</span>
        </>
      )}
      {' · '}
      {regions.length > 1 && `${regionsDown.length} of ${regions.length} regions · `}
      {state === 'open' && 'since '}
      <Moment at={incident.beganAt} />
      {maintenance !== undefined && (
        <>
          {planned === true ? ' · ' : ' · Outlasted its maintenance: '}
          <bdi>{maintenance.reason}</bdi>
          <Planned incident={incident} />
        </>
      )}
      {acknowledged !== null && (
        <>
          {' · '}Acknowledged by <Person actor={acknowledged.by} /> <Ago at={acknowledged.at} />
          <AckUntil alert={incident} />
        </>
      )}
    </p>
  );
}

interface ActionsProps extends HeadProps {
  readonly action: Action | null;
}

type Offered = readonly [Action, label: string];

/** The most pressing first. */
function listActions(incident: IncidentDetail, mayCorrect: boolean): Offered[] {
  const writing: Offered[] = [
    ['update', 'Post update'],
    ['note', 'Add note'],
  ];
  if (incident.state === 'open') return [...writing, ['resolve', 'Resolve']];
  const share: Offered[] = incident.unsigned === 'all' ? [] : [['share', 'Share evidence']];
  const label = findMark(incident) === null ? 'Correct outage' : 'Undo correction';
  return [...share, ...writing, ...(mayCorrect ? [['correct', label] as const] : [])];
}

function Actions({ incident, action, onDone }: ActionsProps) {
  const { acknowledged } = incident;
  const isOpen = incident.state === 'open';
  const [isUnfolded, setUnfolded] = useState(false);
  const offered = listActions(incident, useMay('monitors:write'));
  // What comes next: to acknowledge, then to inform customers, and afterwards to prove it.
  const main = isOpen && acknowledged === null ? undefined : offered[0];
  const folded = offered.filter((one) => one !== main);
  const draw = ([name, label]: Offered) => (
    <button
      key={name}
      type="button"
      className={name === main?.[0] && action === null ? 'primary' : undefined}
      aria-expanded={action === name}
      onClick={() => setAction(action === name ? null : name)}
    >
      {label}
    </button>
  );
  return (
    <div className="actions">
      {isOpen && acknowledged === null && (
        <ActionButton
          className="primary"
          autoFocus={window.location.hash === '#acknowledge'}
          work={() => acknowledge(incident).then(onDone)}
        >
          {labelAcknowledge(incident)}
        </ActionButton>
      )}
      {main !== undefined && draw(main)}
      <button
        type="button"
        className="quiet"
        aria-expanded={isUnfolded}
        onClick={() => setUnfolded(!isUnfolded)}
      >
        More actions
      </button>
      {folded.filter(([name]) => isUnfolded || name === action).map(draw)}
    </div>
  );
}

/** Once the incident is resolved, this is its main action. */
export function ShareWhileOpen({ incident: { state, unsigned } }: Pick<HeadProps, 'incident'>) {
  if (!useMay('incidents:write') || state !== 'open' || unsigned === 'all') return null;
  return (
    <button type="button" onClick={() => setAction('share')}>
      Share evidence
    </button>
  );
}

interface FormProps {
  readonly action: keyof typeof FORMS;
  readonly id: string;
  readonly onDone: () => void;
  readonly onCancel: () => void;
}

const FORMS = {
  note: { label: 'Note', hint: 'Visible to your team only.', button: 'Add note' },
  resolve: {
    label: 'Reason',
    hint: 'Public and permanent. Don’t include names.',
    button: 'Resolve manually',
  },
};

export function TextForm({ action, id, onDone, onCancel }: FormProps) {
  const draft = useUnsaved(`${action} of incident ${id}`, { text: '' });
  const form = FORMS[action];
  const submit = async (): Promise<void> => {
    const trimmed = draft.values.text.trim();
    if (action === 'note')
      await write('POST', route('/v1/incidents/{id}/notes', { id }), { note: trimmed });
    else await write('POST', route('/v1/incidents/{id}/resolve', { id }), { reason: trimmed });
    draft.reset();
    onDone();
  };
  const cancel = (): void => {
    draft.reset();
    onCancel();
  };
  return (
    <ActionForm className="note-form" work={submit}>
      {draft.notice}
      <TextArea label={form.label} hint={form.hint} {...draft.field('text')} required />
      <div className="actions">
        <Submit>{form.button}</Submit>
        <Cancel onClick={cancel} />
      </div>
    </ActionForm>
  );
}
