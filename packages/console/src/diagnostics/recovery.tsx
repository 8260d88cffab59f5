/** Recovery: the steps after which the loss of the server is noticed, and can be undone. */
import { proveRecoveryFile } from '@trustmonitor/evidence';
import type { RecoveryFileStatus, RecoveryResource } from '@trustmonitor/protocol';
import { backupFindings, lastResortFindings } from '@trustmonitor/protocol/diagnosis';
import { useState } from 'react';
import { remove, write } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { showToast } from '../model/toast.ts';
import { Link } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Copyable, PageHead, PageState, Section } from '../parts/basics.tsx';
import { save } from '../parts/downloadable.tsx';
import { Field } from '../parts/field.tsx';
import { ActionForm, Submit } from '../parts/form.tsx';
import { Mark } from '../parts/mark.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { Findings } from './findings.tsx';

const DOWNLOAD = 'sudo trustmonitor recovery download > recovery.txt';
/** A recovery file has about a kilobyte. */
const MAX_FILE_BYTES = 65_536;

interface StepProps {
  readonly recovery: RecoveryResource;
  readonly onChange: () => void;
}

export function RecoveryPage() {
  const read = useResource('/v1/recovery', { everyMs: 10_000 });
  const system = useResource('/v1/system', { everyMs: 10_000 });
  if (read.data === null) return <PageState of={read} />;
  if (system.data === null) return <PageState of={system} />;
  const { file, isFinished } = read.data;
  const onChange = (): void => {
    read.reload();
    system.reload();
  };
  const step = { recovery: read.data, onChange };
  const notifying = lastResortFindings(system.data);
  const backups = backupFindings(system.data).filter(({ name }) => name !== 'backup key');
  return (
    <>
      <PageHead
        title="Recovery"
        lead={
          <p>
            {isFinished
              ? 'Set-up is finished.'
              : 'Finish these steps, so that you are notified if this server dies, and can restore it.'}
          </p>
        }
      />
      <div className="columns recovery">
        {file !== null && (
          <Section title="Recovery file">
            <RecoveryFile file={file} {...step} />
          </Section>
        )}
        <Section title="Alert if the server dies">
          {notifying[0]?.level === 'ok' ? (
            <Findings findings={notifying} />
          ) : (
            <p>
              <Mark tone="down" label="to do" size={14} /> Nobody is notified if this server dies.
            </p>
          )}
          <p className="muted">
            Your <Link to={paths.regions}>agents on other machines</Link> notify your{' '}
            <Link to={paths.notifications}>channels</Link>. Without one, create a heartbeat monitor
            at another service, such as Healthchecks.io. The server pings it every minute.
          </p>
          <DeadManSwitch {...step} />
        </Section>
        {backups.length > 0 && (
          <Section title="Backups">
            <Findings findings={backups} />
          </Section>
        )}
      </div>
    </>
  );
}

function RecoveryFile({ file, recovery, onChange }: StepProps & { file: RecoveryFileStatus }) {
  if (file.state === 'confirmed' && file.confirmedAt !== null) {
    return (
      <>
        <p>
          <Mark tone="up" label="done" size={14} /> Confirmed on{' '}
          <Moment at={file.confirmedAt} show="day" />.
        </p>
        <p className="muted">For another copy, run this on the server:</p>
        <Copyable text={DOWNLOAD} label="Command" />
      </>
    );
  }
  return (
    <>
      <p>
        <Mark tone="down" label="to do" size={14} />{' '}
        {file.state === 'outdated'
          ? 'The keys have changed, so you need a new file.'
          : 'Without this file, no backup can be opened once this machine is lost.'}
      </p>
      <h3>1. Store it off the server</h3>
      <p className="muted">A password manager is a good place. Keep it apart from the backups.</p>
      <Download rootKey={recovery.rootKey} />
      <h3>2. Confirm your copy</h3>
      <Confirm onConfirmed={onChange} />
    </>
  );
}

function Download({ rootKey }: Pick<RecoveryResource, 'rootKey'>) {
  const [passphrase, setPassphrase] = useState('');
  if (rootKey === 'offline') {
    return (
      <>
        <p className="muted">
          It holds the root key, which the console cannot read. On the server:
        </p>
        <Copyable text={DOWNLOAD} label="Command" />
      </>
    );
  }
  const download = async (): Promise<void> => {
    const body = rootKey === 'locked' ? { passphrase } : {};
    const { name, text } = await write('POST', '/v1/recovery/file', body);
    save(new Blob([text], { type: 'text/plain' }), name);
  };
  return (
    <ActionForm work={download}>
      {rootKey === 'locked' && (
        <Field
          label="Passphrase of the root key"
          type="password"
          autoComplete="off"
          required
          value={passphrase}
          onValue={setPassphrase}
        />
      )}
      <div className="actions">
        <Submit>Download recovery file</Submit>
      </div>
    </ActionForm>
  );
}

function Confirm({ onConfirmed }: { readonly onConfirmed: () => void }) {
  const [file, setFile] = useState<File>();
  const confirm = async (): Promise<void> => {
    if (file === undefined) return;
    const proof = proveRecoveryFile(await file.slice(0, MAX_FILE_BYTES).text(), file.name);
    await write('POST', '/v1/recovery/confirmation', proof);
    showToast('Recovery file confirmed.');
    onConfirmed();
  };
  return (
    <ActionForm work={confirm}>
      <p className="muted">Choose the file that you have stored. Its keys stay in your browser.</p>
      <input
        type="file"
        aria-label="Recovery file"
        required
        onChange={(event) => setFile(event.target.files?.[0])}
      />
      <div className="actions">
        <Submit>Confirm recovery file</Submit>
      </div>
    </ActionForm>
  );
}

function DeadManSwitch({ recovery: { deadManSwitch }, onChange }: StepProps) {
  const [url, setUrl] = useState('');
  if (deadManSwitch !== null) {
    const drop = () => remove('/v1/recovery/dead-man-switch').then(onChange);
    return (
      <>
        <p>
          The dead man’s switch is at <bdi>{deadManSwitch.host}</bdi>
          {deadManSwitch.isSetting && ', as TM_DEADMAN_URL says'}.
        </p>
        {!deadManSwitch.isSetting && <ActionButton work={drop}>Remove switch</ActionButton>}
      </>
    );
  }
  const store = async (): Promise<void> => {
    await write('POST', '/v1/recovery/dead-man-switch', { url });
    showToast('The switch has accepted a ping.');
    setUrl('');
    onChange();
  };
  return (
    <ActionForm work={store}>
      <Field
        label="Dead man’s switch"
        type="url"
        placeholder="https://"
        hint="The heartbeat’s URL. Have it alert after five minutes without a ping."
        required
        value={url}
        onValue={setUrl}
      />
      <div className="actions">
        <Submit>Save switch</Submit>
      </div>
    </ActionForm>
  );
}
