/** The second factor of a password: codes from an authenticator app. */
import type { TotpOffer } from '@trustmonitor/protocol';
import { useState } from 'react';
import { encode } from 'uqr';
import { remove, write } from '../api/client.ts';
import { ActionButton } from '../parts/act.tsx';
import { Copyable, Section } from '../parts/basics.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { CodeField } from '../sign-in/fields.tsx';

export function Totp({ isOn, reload }: { readonly isOn: boolean; readonly reload: () => void }) {
  const [offer, setOffer] = useState<TotpOffer | null>(null);
  const [totp, setTotp] = useState('');
  const enable = async ({ secret }: TotpOffer): Promise<void> => {
    await write('PUT', '/v1/account/totp', { secret, totp });
    setOffer(null);
    setTotp('');
    reload();
  };
  return (
    <Section title="Two-factor authentication">
      {offer === null ? (
        <div className="actions">
          <span className="grow muted">
            {isOn ? 'On: your password also needs a code.' : 'Require a code with your password.'}
          </span>
          {isOn ? (
            <ActionButton work={() => remove('/v1/account/totp').then(reload)}>
              Turn off
            </ActionButton>
          ) : (
            <ActionButton work={() => write('POST', '/v1/account/totp', undefined).then(setOffer)}>
              Set up app
            </ActionButton>
          )}
        </div>
      ) : (
        <ActionForm className="totp" work={() => enable(offer)}>
          <p>Scan this with your authenticator app, or enter the key.</p>
          <QrCode text={offer.uri} />
          <Copyable text={offer.secret} label="the key" />
          <CodeField value={totp} onValue={setTotp} />
          <div className="actions">
            <Submit>Turn on</Submit>
            <Cancel onClick={() => setOffer(null)} />
          </div>
        </ActionForm>
      )}
    </Section>
  );
}

/** Black on white in both themes, with the quiet zone that scanners need. */
function QrCode({ text }: { readonly text: string }) {
  const { data, size } = encode(text, { border: 4 });
  const squares = data.flatMap((row, y) =>
    row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : '')),
  );
  return (
    <svg
      role="img"
      aria-label="QR code of the key"
      viewBox={`0 0 ${size} ${size}`}
      width={200}
      height={200}
    >
      <rect width={size} height={size} fill="#fff" />
      <path d={squares.join('')} fill="#000" shapeRendering="crispEdges" />
    </svg>
  );
}
