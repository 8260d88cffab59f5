/** Selects the root key that verification trusts. */
import { decodeText } from '@trustmonitor/protocol';
import { useState } from 'react';
import { pinRoot } from './pinned-root.ts';
import { asError } from '../model/errors.ts';
import { ErrorMessage, Section } from '../parts/basics.tsx';
import { TextArea } from '../parts/field.tsx';

/** `pinned`: supplied by the user. `served`: supplied by the server being checked. */
export type Trust = 'pinned' | 'served';

interface TrustProps {
  readonly network: string;
  readonly trust: Trust;
  readonly verifier: { readRoot: (text: string) => unknown } | null;
  readonly onPinned: (text: string | null) => void;
}

export function TrustChoice({ network, trust, verifier, onPinned }: TrustProps) {
  const [text, setText] = useState('');
  const [error, setError] = useState<Error | null>(null);
  const pin = (given: string): void => {
    if (verifier === null) return;
    try {
      verifier.readRoot(given);
      pinRoot(network, given);
      setError(null);
      setText('');
      onPinned(given);
    } catch (fault) {
      setError(asError(fault));
    }
  };
  const unpin = (): void => {
    pinRoot(network, null);
    onPinned(null);
  };
  return (
    <Section title="Trusted key">
      {trust === 'pinned' ? (
        <>
          <p>
            A root for <b>{network}</b> is pinned in this browser. Whatever this server says, only
            what that root vouches for passes.
          </p>
          <button type="button" onClick={unpin}>
            Remove
          </button>
        </>
      ) : (
        <>
          <p>
            The root comes from this server.{' '}
            <b>That proves that the file is consistent, and no more.</b> Choose or paste the root
            file that the operator gave you through a separate channel.
          </p>
          <TextArea label="Root file" value={text} onValue={setText} rows={3} />
          <div className="actions">
            <button type="button" disabled={text.trim() === ''} onClick={() => pin(text)}>
              Trust this key
            </button>
            <label className="button">
              Choose a file
              <input
                type="file"
                className="spoken"
                accept=".json,application/json"
                onChange={(event) => {
                  const file = event.target.files?.[0];
                  file
                    ?.arrayBuffer()
                    .then((bytes) => pin(decodeText(new Uint8Array(bytes), file.name)))
                    .catch((fault: unknown) => setError(asError(fault)));
                }}
              />
            </label>
          </div>
          <ErrorMessage error={error} />
        </>
      )}
    </Section>
  );
}
