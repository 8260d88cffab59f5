/** The routing rules, and who they would notify. */
import { getVersioned, putVersioned } from '../api/client.ts';
import { useRead } from '../api/resource.ts';
import { History } from '../changes/history.tsx';
import { DocumentForm } from '../monitor-editor/document-form.tsx';
import { yamlOf } from '../model/written.ts';
import { LoadState, Section } from '../parts/basics.tsx';
import { RoutingFields } from './rule.tsx';
import { WhoIsNotified } from './who.tsx';
import { showToast } from '../model/toast.ts';

export function RoutingSection({ mayWrite }: { readonly mayWrite: boolean }) {
  const read = useRead('routing', (signal) => getVersioned('/v1/routing', signal), {
    isCached: false,
  });
  const { data, reload } = read;
  const spec = data?.value.spec ?? {};
  return (
    <Section title="Routing rules" aside="first match wins; monitor settings override">
      <LoadState of={read} />
      {data !== null && mayWrite && (
        <DocumentForm
          name="routing"
          initial={spec}
          version={data.etag}
          yamlLabel="Routes (YAML)"
          action="Save routing rules"
          fields={RoutingFields}
          aside={(routing) => <WhoIsNotified version={data.etag} routing={routing} />}
          save={async (routing) => {
            // After a conflict too: the form then offers the other version.
            await putVersioned('/v1/routing', routing, data.etag).finally(reload);
            showToast('Routing rules saved.');
          }}
        />
      )}
      {data !== null && !mayWrite && (
        <div className="with-aside">
          <pre tabIndex={0}>
            {Object.keys(spec).length === 0 ? 'All alerts go to all channels.' : yamlOf(spec)}
          </pre>
          <WhoIsNotified version={data.etag} routing={spec} />
        </div>
      )}
      <History path="/v1/routing" mayRestore={mayWrite} version={data?.etag} onRestored={reload} />
    </Section>
  );
}
