/** Sends an incident's proof to a customer. */
import { route } from '@trustmonitor/client';
import type { IncidentDetail, ProofLinkResource } from '@trustmonitor/protocol';
import { remove, write, CONFIRMED } from '../api/client.ts';
import { showToast } from '../model/toast.ts';
import { ActionButton } from '../parts/act.tsx';
import { Copyable, copyText } from '../parts/basics.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { useMay } from '../session.tsx';
import { download } from './download.ts';
import { RevealedByIncident } from './revealed.tsx';
import { SendPanel } from './send-panel.tsx';

interface Props {
  readonly incident: IncidentDetail;
  /** Its link has changed. */
  readonly onDone: () => void;
}

interface SendProps extends Props {
  /** The form that creates the link is open. */
  readonly isLinking: boolean;
  readonly onLinking: (isLinking: boolean) => void;
}

export function SendProof({ isLinking, onLinking, ...props }: SendProps) {
  const { id, proofLink = null } = props.incident;
  return (
    <SendPanel
      isReady
      downloadPdf={() => download(route('/v1/incidents/{id}/evidence', { id, format: 'pdf' }))}
      onLink={proofLink === null && !isLinking ? () => onLinking(true) : null}
    >
      {proofLink !== null && <SharedProof {...props} link={proofLink} />}
      {proofLink === null && isLinking && (
        <ShareProof {...props} onCancel={() => onLinking(false)} />
      )}
    </SendPanel>
  );
}

/** Shows what the proof reveals, then creates a link to it for people without an account. */
function ShareProof({
  incident: { id, monitor },
  onDone,
  onCancel,
}: Props & { readonly onCancel: () => void }) {
  const share = async (): Promise<void> => {
    const { url } = await write('PUT', route('/v1/incidents/{id}/proof-link', { id }), undefined);
    const isCopied = await copyText(url);
    onDone();
    showToast(isCopied ? 'Link to the evidence copied.' : 'Evidence shared.', async () => {
      await remove(route('/v1/incidents/{id}/proof-link', { id }), CONFIRMED);
      onDone();
    });
  };
  return (
    <ActionForm className="note-form" work={share}>
      <RevealedByIncident id={id} monitor={monitor} />
      <div className="actions">
        <Submit>Create link</Submit>
        <Cancel onClick={onCancel} />
      </div>
    </ActionForm>
  );
}

export function SharedProof({
  incident: { id },
  link,
  onDone,
}: Props & { readonly link: ProofLinkResource }) {
  const mayWrite = useMay('incidents:write');
  const stop = async (): Promise<void> => {
    await remove(route('/v1/incidents/{id}/proof-link', { id }));
    onDone();
    showToast('The evidence is no longer shared.');
  };
  return (
    <div className="shared-proof">
      <span>Anyone with this link can see the evidence:</span>
      <Copyable text={link.url} label="the link to the evidence" />
      {mayWrite && <ActionButton work={stop}>Stop sharing</ActionButton>}
    </div>
  );
}
