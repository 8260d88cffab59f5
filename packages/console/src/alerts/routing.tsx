/** The routing rules, and who they would notify. */
import { getVersioned, putVersioned } from '../api/client.ts';
import { useRead } from '../api/resource.ts';
import { History } from '../changes/history.tsx';
import { DocumentForm } from '../monitor-editor/document-form.tsx';
import { yamlOf } from '../model/written.ts';
import { LoadState, Section } from '../parts/basics.tsx';
import { Link } from '../navigation.tsx';
import { Folded } from '../parts/fold.tsx';
import { useRoutedRecipients } from '../recipients/recipients.ts';
import { paths } from '../routes.ts';
import { RuleSummary } from './rule-summary.tsx';
import { RoutingFields } from './rule.tsx';
import { WhoIsNotified } from './who.tsx';
import { isSame } from '../model/fields.ts';
import { OnThePast } from '../what-if/on-the-past.tsx';
import { showToast } from '../model/toast.ts';

const readRouting = (signal: AbortSignal) => getVersioned('/v1/routing', signal);

const ORDER =
  'The first matching rule wins, and inherits what it leaves out. A monitor’s own recipients override the rules.';

export function RoutingSummary({ mayWrite }: { readonly mayWrite: boolean }) {
  const read = useRead('routing summary', readRouting);
  const { data, reload } = read;
  const recipients = useRoutedRecipients();
  return (
    <>
      <Section
        title="Routing rules"
        aside={
          mayWrite && (
            <Link to={paths.editRouting} className="button">
              Edit rules
            </Link>
          )
        }
      >
        <LoadState of={read} />
        {data !== null && (
          <>
            <RuleSummary rule={data.value.spec} at="" recipients={recipients} />
            <p className="muted">{ORDER}</p>
            {!mayWrite && (
              <Folded title="As YAML">
                <pre tabIndex={0}>{yamlOf(data.value.spec)}</pre>
              </Folded>
            )}
          </>
        )}
        <History
          path="/v1/routing"
          mayRestore={mayWrite}
          version={data?.etag}
          onRestored={reload}
        />
      </Section>
      {data !== null && <WhoIsNotified version={data.etag} routing={data.value.spec} />}
    </>
  );
}

export function RoutingForm({ onClose }: { readonly onClose: () => void }) {
  const read = useRead('routing', readRouting, { isCached: false });
  const { data, reload } = read;
  return (
    <Section
      title="Routing rules"
      aside={
        <button type="button" onClick={onClose}>
          Close editor
        </button>
      }
    >
      <p className="muted">{ORDER}</p>
      <LoadState of={read} />
      {data !== null && (
        <DocumentForm
          name="routing"
          initial={data.value.spec}
          version={data.etag}
          yamlLabel="Routes (YAML)"
          action="Save routing rules"
          fields={RoutingFields}
          preview={(routing) =>
            !isSame(routing, data.value.spec) && <OnThePast edit={{ routing }} />
          }
          aside={(routing) => <WhoIsNotified version={data.etag} routing={routing} />}
          save={async (routing) => {
            // After a conflict too: the form then offers the other version.
            await putVersioned('/v1/routing', routing, data.etag).finally(reload);
            showToast('Routing rules saved.');
            onClose();
          }}
        />
      )}
    </Section>
  );
}
