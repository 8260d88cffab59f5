/** Suggests the least wait that would have made a monitor quieter, with its proof. Only a button changes anything. */
import { route } from '@trustmonitor/client';
import { formatDuration, IMPORT_OWNER, newIdOf, type Tuning } from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { reloadAll, useLastSeen, useResource } from '../api/resource.ts';
import { showToast } from '../model/toast.ts';
import { ActionButton } from '../parts/act.tsx';
import { Copyable, ErrorMessage, Loading } from '../parts/basics.tsx';
import { Dialog } from '../parts/dialog.tsx';
import { Field } from '../parts/field.tsx';
import { ActionForm, Cancel } from '../parts/form.tsx';
import { useSettled } from '../parts/settled.ts';
import { OWN_ZONE } from '../recipients/times.ts';
import { useMay } from '../session.tsx';
import { ReplayResult } from './result.tsx';

interface Props {
  readonly id: string;
  readonly name: string;
  readonly onClose: () => void;
}

const isFiled = ({ owner }: Tuning): boolean => owner !== null && owner !== IMPORT_OWNER;

export function TuneDialog({ id, name, onClose }: Props) {
  const [typed, setTyped] = useState<string | null>(null);
  const wanted = typed?.trim() ?? '';
  const after = useSettled(wanted);
  const path = route('/v1/monitors/{id}/tuning', {
    id,
    after: after || undefined,
    timezone: OWN_ZONE,
  });
  const read = useResource(path, { isCached: false });
  const tuning = useLastSeen(read);
  const monitor = useResource(route('/v1/monitors/{id}', { id })).data;
  const mayWrite = useMay('monitors:write', monitor ?? undefined);
  const isCurrent = after === wanted && read.data !== null;
  const afterMs = tuning?.afterMs ?? null;
  const save = async (): Promise<void> => {
    if (afterMs === null || monitor === null) return;
    const change = { confirm: { after: formatDuration(afterMs) } };
    await write('PATCH', route('/v1/monitors/{id}', { id }), change, {
      'if-match': `"${monitor.revision}"`,
    });
    showToast('Monitor saved.');
    reloadAll();
    onClose();
  };
  const title = (
    <>
      Tune <bdi>{name}</bdi>
    </>
  );
  return (
    <Dialog title={title} className="tune" onClose={onClose}>
      <ActionForm className="editor-form" work={save}>
        {tuning === null && read.error === null && <Loading />}
        {tuning !== null && (
          <Field
            label="Page when it has failed for"
            hint={describeValues(tuning)}
            placeholder="such as 90s"
            value={typed ?? (afterMs === null ? '' : formatDuration(afterMs))}
            onValue={setTyped}
          />
        )}
        <ErrorMessage error={read.error} />
        {tuning !== null && read.error === null && (
          <div className="replay" aria-live="polite" aria-busy={!isCurrent}>
            <Proof tuning={tuning} />
            <Window id={id} tuning={tuning} onClose={onClose} />
          </div>
        )}
        <div className="actions">
          {tuning !== null && mayWrite && !isFiled(tuning) && (
            <button
              type="submit"
              className="primary"
              disabled={!isCurrent || afterMs === null || afterMs === tuning.presentMs}
            >
              Save changes
            </button>
          )}
          <Cancel onClick={onClose} />
        </div>
      </ActionForm>
    </Dialog>
  );
}

function describeValues({ presentMs, afterMs, replay: { timeToPage } }: Tuning): string {
  const present = `It is ${formatDuration(presentMs)} now.`;
  if (afterMs === null || timeToPage === undefined) return present;
  return `${present} With ${formatDuration(afterMs)}, ${timeToPage.replace(/^A/, 'a')}`;
}

function Proof({ tuning }: { readonly tuning: Tuning }) {
  const { afterMs, replay, owner, yaml } = tuning;
  if (afterMs === null && replay.pages !== null) {
    const summary =
      replay.pages.before === 0
        ? 'It has paged nobody.'
        : 'No longer wait is sure to spare a page.';
    return <ReplayResult replay={{ ...replay, summary, pages: null, outages: [] }} />;
  }
  return (
    <>
      <ReplayResult replay={replay} />
      {isFiled(tuning) && yaml !== null && (
        <>
          <p>
            It comes from a file of the owner <bdi>{owner}</bdi>. Write there, in the monitor:
          </p>
          <Copyable text={yaml} label="lines for the monitor" />
        </>
      )}
    </>
  );
}

function Window({ id, tuning, onClose }: Omit<Props, 'name'> & { readonly tuning: Tuning }) {
  const mayPlan = useMay('maintenance:write');
  if (tuning.maintenance === null) return null;
  const { summary, window, yaml } = tuning.maintenance;
  const plan = async (): Promise<void> => {
    const named = { id: newIdOf(`${id.slice(0, 57)} daily`), selector: { monitors: [id] } };
    await write('POST', '/v1/maintenance', { ...window, ...named });
    showToast('Maintenance scheduled.');
    reloadAll();
    onClose();
  };
  return (
    <>
      <p>
        {summary} A daily maintenance window of {window.duration} would cover them, and delay no
        other page.
      </p>
      {isFiled(tuning) ? (
        <Copyable text={yaml} label="lines for the window" />
      ) : (
        mayPlan && (
          <div className="actions">
            <ActionButton work={plan} confirm="Schedule it? Status pages announce maintenance.">
              Schedule maintenance instead
            </ActionButton>
          </div>
        )
      )}
    </>
  );
}
