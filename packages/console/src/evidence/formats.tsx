/** An incident's evidence as files for verifiers. */
import { route } from '@trustmonitor/client';
import { served } from '../base.ts';
import { Copyable } from '../parts/basics.tsx';
import { Icon } from '../parts/icon.tsx';

export function Formats({ id }: { readonly id: string }) {
  const file = `incident-${id}.json`;
  const at = route('/v1/incidents/{id}/evidence', { id });
  return (
    <>
      <ul className="downloads">
        <Download href={at} name={file} words="Evidence file" note="what outsiders verify" />
        <Download
          href={`${at}?format=sigstore`}
          name={`incident-${id}.sigstore.json`}
          words="Sigstore bundle"
          note="for cosign and other verifiers"
        />
        <Download
          href={`${at}?format=tlog-proof`}
          name={`incident-${id}.tlog-proof`}
          words="Inclusion proof"
          note="c2sp.org/tlog-proof"
        />
        <Download
          href="/v1/keys/root"
          name="root.json"
          words="Root file"
          note="send separately from the evidence"
        />
      </ul>
      <p className="muted">On another machine, with no network:</p>
      <Copyable
        text={`trustmonitor verify ${file} --root FINGERPRINT`}
        label="the command that verifies"
      />
      <p className="muted">
        Or as a page that needs no installation: <a href={served('/verify')}>{served('/verify')}</a>
      </p>
    </>
  );
}

interface DownloadProps {
  readonly href: string;
  readonly name: string;
  readonly words: string;
  readonly note: string;
}

function Download({ href, name, words, note }: DownloadProps) {
  return (
    <li>
      <a href={served(href)} download={name}>
        <Icon name="download" /> {words}
      </a>{' '}
      <span className="muted">{note}</span>
    </li>
  );
}
