/** The sticky header of an incident's page: what is wrong, and the actions. */
import type { IncidentDetail } from '@trustmonitor/protocol';
import { useState } from 'react';
import { acknowledge } from '../api/deeds.ts';
import { write } from '../api/client.ts';
import { shortReason } from '../model/reason.ts';
import { duration, plural } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { ActButton, useAct } from '../parts/act.tsx';
import { Fault } from '../parts/basics.tsx';
import { TextArea } from '../parts/field.tsx';
import { Mark } from '../parts/mark.tsx';
import { SilenceMonitor } from '../parts/silence-button.tsx';
import { Ago, Moment, Since } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { PostUpdate } from './post-update.tsx';
import { SharedProof, ShareProof } from './share-proof.tsx';

type Deed = 'note' | 'publish' | 'resolve';

interface HeadProps {
  readonly incident: IncidentDetail;
  readonly onDone: () => void;
}

export function IncidentHead({ incident, onDone }: HeadProps) {
  const mayWrite = useMay('incidents:write');
  const [deed, setDeed] = useState<Deed | null>(null);
  const done = (): void => {
    setDeed(null);
    onDone();
  };
  const tone = incident.state === 'open' ? incident.verdict : 'up';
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
        </div>
        {mayWrite && <Actions {...{ incident, deed, setDeed, onDone }} />}
      </header>
      {incident.proofLink !== undefined && incident.proofLink !== null && (
        <SharedProof {...{ incident, onDone }} link={incident.proofLink} />
      )}
      {deed === 'publish' && <PostUpdate incident={incident.id} onDone={done} />}
      {(deed === 'note' || deed === 'resolve') && (
        <DeedForm
          key={deed}
          deed={deed}
          id={incident.id}
          onDone={done}
          onCancel={() => setDeed(null)}
        />
      )}
    </>
  );
}

function Summary({ incident }: Pick<HeadProps, 'incident'>) {
  const { reason, openedAt, resolvedAt, regionsDown, regions, acknowledged } = incident;
  return (
    <p>
      <b>{shortReason(reason)}</b>{' '}
      {resolvedAt === null ? (
        <>
          for <Since at={openedAt} />
        </>
      ) : (
        <>
          for {duration(Date.parse(resolvedAt) - Date.parse(openedAt))},{' '}
          <span className="state-resolved">resolved</span>
        </>
      )}
      {' · '}
      {regionsDown.length} of {plural(regions.length, 'region')}
      {' · '}
      <Moment at={openedAt} />
      {acknowledged !== null && (
        <>
          {' · '}Acknowledged by <bdi>{acknowledged.by}</bdi> <Ago at={acknowledged.at} />
        </>
      )}
    </p>
  );
}

interface ActionsProps extends HeadProps {
  readonly deed: Deed | null;
  readonly setDeed: (deed: Deed | null) => void;
}

function Actions({ incident, deed, setDeed, onDone }: ActionsProps) {
  const { id, monitor, monitorName, acknowledged } = incident;
  const isOpen = incident.state === 'open';
  const toggle = (wanted: Deed) => () => setDeed(deed === wanted ? null : wanted);
  return (
    <div className="actions">
      {isOpen && acknowledged === null && (
        <ActButton className="primary" work={() => acknowledge(incident).then(onDone)}>
          Acknowledge
        </ActButton>
      )}
      {isOpen && (
        <SilenceMonitor
          monitor={{ monitor, name: monitorName, group: null, labels: {} }}
          incident={acknowledged === null ? id : null}
          onChange={onDone}
        />
      )}
      <button type="button" aria-expanded={deed === 'publish'} onClick={toggle('publish')}>
        Post update
      </button>
      <button type="button" aria-expanded={deed === 'note'} onClick={toggle('note')}>
        Add note
      </button>
      {incident.proofLink === null && <ShareProof {...{ incident, onDone }} />}
      {isOpen && (
        <button type="button" aria-expanded={deed === 'resolve'} onClick={toggle('resolve')}>
          Resolve
        </button>
      )}
    </div>
  );
}

interface FormProps {
  readonly deed: Exclude<Deed, 'publish'>;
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

function DeedForm({ deed, id, onDone, onCancel }: FormProps) {
  const [text, setText] = useState('');
  const act = useAct();
  const form = FORMS[deed];
  const submit = act.onSubmit(async () => {
    const said = text.trim();
    if (deed === 'note') await write('POST', `/v1/incidents/${id}/notes`, { note: said });
    else await write('POST', `/v1/incidents/${id}/resolve`, { reason: said });
    onDone();
  });
  return (
    <form className="deed" onSubmit={submit} onInput={act.clear}>
      <TextArea label={form.label} hint={form.hint} value={text} onText={setText} required />
      <div className="actions">
        <button type="submit" className="primary" disabled={act.isBusy}>
          {form.button}
        </button>
        <button type="button" onClick={onCancel}>
          Cancel
        </button>
      </div>
      <Fault error={act.error} />
    </form>
  );
}
