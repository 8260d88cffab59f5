/** Selects the root key that verification trusts. */
import { decodeText } from '@trustmonitor/protocol';
import { useState } from 'react';
import { pinRoot } from './pinned-root.ts';
import { asError } from '../model/errors.ts';
import { ErrorMessage } from '../parts/basics.tsx';
import { Field } from '../parts/field.tsx';

interface TrustProps {
  readonly network: string;
  readonly isPinned: boolean;
  readonly verifier: { readKnown: (text: string) => unknown };
  readonly onPinned: (text: string | null) => void;
}

export function TrustChoice({ network, isPinned, verifier, onPinned }: TrustProps) {
  const [text, setText] = useState('');
  const [error, setError] = useState<Error | null>(null);
  const pin = (given: string): void => {
    try {
      verifier.readKnown(given);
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
  if (isPinned) {
    return (
      <div className="actions">
        <span>This browser remembers your key for {network}.</span>
        <button type="button" onClick={unpin}>
          Forget key
        </button>
      </div>
    );
  }
  return (
    <>
      <Field
        label="Fingerprint or root file"
        placeholder="Paste the fingerprint from your contract"
        value={text}
        onValue={setText}
        onKeyDown={({ key }) => {
          if (key === 'Enter') pin(text);
        }}
        hint="On the server, “trustmonitor keys root --fingerprint” prints it."
      />
      <div className="actions">
        <button
          type="button"
          className="primary"
          disabled={text.trim() === ''}
          onClick={() => pin(text)}
        >
          Compare
        </button>
        <label className="button">
          Choose root file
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
  );
}
