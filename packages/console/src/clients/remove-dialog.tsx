/** Removes a client: shows what goes and what stays, and then offers the last report. */
import { route } from '@trustmonitor/client';
import type { ClientPart, ClientRemoval, ClientResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { write, CONFIRMED } from '../api/client.ts';
import { reloadAll, useRead } from '../api/resource.ts';
import { download, whenWitnessed } from '../evidence/download.ts';
import { showToast } from '../model/toast.ts';
import { plural } from '../model/words.ts';
import { navigate } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { LoadState } from '../parts/basics.tsx';
import { Dialog } from '../parts/dialog.tsx';
import { Checkbox } from '../parts/field.tsx';
import { Cancel } from '../parts/form.tsx';
import { periodInWords } from '../reports/months.ts';
import { paths } from '../routes.ts';

/** A report can be signed so long after its end. */
const SETTLE_MS = 4_000;
const MOST_MONITORS = 5;

interface Props {
  readonly client: ClientResource;
  readonly onClose: () => void;
}

interface Removed extends ClientRemoval {
  readonly settled: Promise<void>;
}

export function RemoveDialog({ client, onClose }: Props) {
  const [removed, setRemoved] = useState<Removed | null>(null);
  const leave = (): void => {
    onClose();
    reloadAll();
    navigate(paths.clients);
  };
  const name = <bdi>{client.name}</bdi>;
  return (
    <Dialog
      title={removed === null ? <>Remove the client {name}</> : <>{name} is removed</>}
      onClose={removed === null ? onClose : leave}
    >
      {removed === null ? (
        <RemoveForm client={client} onClose={onClose} onRemoved={setRemoved} />
      ) : (
        <LastReports client={client} removed={removed} onClose={leave} />
      )}
    </Dialog>
  );
}

function RemoveForm({
  client,
  onClose,
  onRemoved,
}: Props & { readonly onRemoved: (removed: Removed) => void }) {
  const [deleteMonitors, setDeleteMonitors] = useState(false);
  const input = { client: client.id, deleteMonitors, includeOwned: true };
  const preview = useRead(`removal of ${JSON.stringify(input)}`, () =>
    write('POST', '/v1/client-removals', { ...input, dryRun: true }),
  );
  const remove = async (): Promise<void> => {
    const removal = await write('POST', '/v1/client-removals', input, CONFIRMED);
    onRemoved({
      ...removal,
      settled: new Promise((resolve) => window.setTimeout(resolve, SETTLE_MS)),
    });
  };
  const { removed = [], kept = [] } = preview.data ?? {};
  const owners = new Set([...removed, ...kept].flatMap(({ owner }) => owner ?? []));
  return (
    <div className="editor-form">
      <Checkbox
        label="Also delete its monitors"
        checked={deleteMonitors}
        onCheck={setDeleteMonitors}
      />
      <LoadState of={preview} />
      <PartList title="This goes" parts={removed} />
      <PartList title="This stays" parts={kept} />
      {owners.size > 0 && (
        <p className="warn">
          Also take this client out of the file of {[...owners].join(', ')}, or the next apply
          brings it back.
        </p>
      )}
      <p className="muted">
        This cannot be undone. Next, you can download or email its last report.
      </p>
      <div className="actions">
        <ActionButton className="danger" disabled={preview.data === null} work={remove}>
          Remove client
        </ActionButton>
        <Cancel onClick={onClose} />
      </div>
    </div>
  );
}

function PartList({
  title,
  parts,
}: {
  readonly title: string;
  readonly parts: readonly ClientPart[];
}) {
  if (parts.length === 0) return null;
  const folded = new Set(parts.filter(({ kind }) => kind === 'monitor').slice(MOST_MONITORS));
  return (
    <section aria-label={title}>
      <h3>{title}</h3>
      <ul>
        {parts.map((part) =>
          folded.has(part) ? null : (
            <li key={`${part.kind}/${part.id}`}>
              <bdi>{part.summary}</bdi>
            </li>
          ),
        )}
        {folded.size > 0 && <li>{plural(folded.size, 'more monitor')}</li>}
      </ul>
    </section>
  );
}

function LastReports({ client, removed, onClose }: Props & { readonly removed: Removed }) {
  const { lastReports, email, settled } = removed;
  type Period = Omit<Removed['lastReports'][number], 'month'>;
  const save = async (period: Period): Promise<void> => {
    await settled;
    await download(route('/v1/reports/pdf', { client: client.id, ...period }));
  };
  const send = async (period: Period): Promise<void> => {
    if (email === null) return;
    await settled;
    const body = { client: client.id, ...period, email };
    const { deliveries } = await whenWitnessed(() => write('POST', '/v1/report-emails', body));
    const failed = deliveries.filter(({ error }) => error !== null);
    if (failed.length > 0)
      throw new Error(
        failed.map(({ recipient, error }) => `Not sent to ${recipient}: ${error}`).join(' '),
      );
    showToast(`Report sent to ${email.to.join(', ')}.`);
  };
  return (
    <div className="editor-form">
      <p>
        No more monthly reports are sent. The last one ends with the removal, and has its credit.
      </p>
      {lastReports.map(({ month, ...period }) => (
        <section key={month} className="group-part">
          <h3>{periodInWords(period, period.timezone)}</h3>
          <div className="actions">
            <ActionButton work={() => save(period)}>Download PDF</ActionButton>
            {email !== null && (
              <ActionButton work={() => send(period)}>Email to {email.to.join(', ')}</ActionButton>
            )}
          </div>
        </section>
      ))}
      <div className="actions">
        <button type="button" className="primary" autoFocus onClick={onClose}>
          Done
        </button>
      </div>
    </div>
  );
}
