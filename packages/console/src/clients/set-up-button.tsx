/** The button that opens a client's set-up, which loads lazily with the channels' schemas. */
import { useState } from 'react';
import { hasScope } from '../model/scopes.ts';
import { lazyPart } from '../parts/lazy.tsx';
import { useSession } from '../session.tsx';
import type { Parts } from './client-parts.ts';
import type { Part, Target } from './set-up-plan.ts';

const SetUpDialog = lazyPart(async () => (await import('./set-up-dialog.tsx')).SetUpDialog);

const SCOPES = ['monitors:write', 'channels:write', 'pages:write'] as const;

interface Props {
  readonly target: Target;
  readonly parts: Parts;
}

/** Renders nothing if the client has all three parts, or if the user may not create them. */
export function SetUpButton({ target, parts }: Props) {
  const { scopes } = useSession();
  const [isOpen, setOpen] = useState(false);
  const { channels = [], statusPages = [], slas = [] } = 'client' in target ? target.client : {};
  const missing: Part[] = [
    ...(channels.length === 0 ? (['channel'] as const) : []),
    ...(statusPages.length === 0 ? (['page'] as const) : []),
    ...(slas.length === 0 ? (['report'] as const) : []),
  ];
  if (missing.length === 0 || !SCOPES.every((scope) => hasScope(scopes, scope))) return null;
  return (
    <>
      <button
        type="button"
        className="primary"
        aria-haspopup="dialog"
        onClick={() => setOpen(true)}
      >
        Set up client
      </button>
      {isOpen && (
        <SetUpDialog
          target={target}
          parts={parts}
          missing={missing}
          onClose={() => setOpen(false)}
        />
      )}
    </>
  );
}
