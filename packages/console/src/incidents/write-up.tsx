/** The draft of a write-up for colleagues, to copy into the team's own documents. */
import { route } from '@trustmonitor/client';
import { useResource } from '../api/resource.ts';
import { Copyable, LoadState, Section } from '../parts/basics.tsx';

export function WriteUp({ id }: { readonly id: string }) {
  const draft = useResource(route('/v1/incidents/{id}/write-up', { id }), { isCached: false });
  return (
    <Section title="Write-up" aside="For colleagues: it has names and internal notes.">
      <LoadState of={draft} />
      {draft.data !== null && (
        <div className="write-up">
          <Copyable text={draft.data.text} label="the write-up" />
        </div>
      )}
    </Section>
  );
}
