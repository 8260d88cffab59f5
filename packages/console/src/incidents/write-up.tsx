/** The draft of a post-mortem for colleagues, to copy into the team's own documents. */
import { route } from '@trustmonitor/client';
import { useState } from 'react';
import { useResource } from '../api/resource.ts';
import { Copyable, LoadState } from '../parts/basics.tsx';

export function WriteUp({ id }: { readonly id: string }) {
  const [isOpen, setOpen] = useState(false);
  const draft = useResource(isOpen ? route('/v1/incidents/{id}/write-up', { id }) : null, {
    isCached: false,
  });
  return (
    <details className="section proof" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        Internal draft <span>of the post-mortem, with names and notes</span>
      </summary>
      {isOpen && <LoadState of={draft} />}
      {draft.data !== null && (
        <div className="write-up">
          <Copyable text={draft.data.text} label="the internal draft" />
        </div>
      )}
    </details>
  );
}
