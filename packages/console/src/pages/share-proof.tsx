/** The proof of an incident as a link for people without an account. */
import type { IncidentDetail, ProofLinkResource } from '@trustmonitor/protocol';
import { remove, write } from '../api/client.ts';
import { ActionButton } from '../parts/act.tsx';
import { Copyable, copyText } from '../parts/basics.tsx';
import { Icon } from '../parts/icon.tsx';
import { showToast } from '../parts/notice.tsx';
import { useMay } from '../session.tsx';

interface ShareProps {
  readonly incident: Pick<IncidentDetail, 'id'>;
  readonly onDone: () => void;
}

export function ShareProof({ incident: { id }, onDone }: ShareProps) {
  const share = async (): Promise<void> => {
    const { url } = await write<ProofLinkResource>('PUT', `/v1/incidents/${id}/proof-link`, {});
    const isCopied = await copyText(url);
    onDone();
    showToast(isCopied ? 'Link to the proof copied.' : 'Proof shared.', async () => {
      await remove(`/v1/incidents/${id}/proof-link`);
      onDone();
    });
  };
  return (
    <ActionButton work={share}>
      <Icon name="seal" /> Share proof
    </ActionButton>
  );
}

export function SharedProof({
  incident: { id },
  link,
  onDone,
}: ShareProps & { readonly link: ProofLinkResource }) {
  const mayWrite = useMay('incidents:write');
  const stop = async (): Promise<void> => {
    await remove(`/v1/incidents/${id}/proof-link`);
    onDone();
    showToast('The proof is no longer shared.');
  };
  return (
    <div className="shared-proof">
      <span>Anyone with this link can see the proof:</span>
      <Copyable text={link.url} label="the link to the proof" />
      {mayWrite && <ActionButton work={stop}>Stop sharing</ActionButton>}
    </div>
  );
}
