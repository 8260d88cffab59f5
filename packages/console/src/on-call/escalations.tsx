/** The default routing rule and the named escalations, as numbered steps. */
import { escalationIdOf, type RoutingInput } from '@trustmonitor/protocol';
import { useState } from 'react';
import { getVersioned, putVersioned } from '../api/client.ts';
import { useRead, useResource } from '../api/resource.ts';
import { unlessEmpty } from '../model/fields.ts';
import { plural } from '../model/words.ts';
import { ActionButton } from '../parts/act.tsx';
import { LoadState, Section } from '../parts/basics.tsx';
import { usePreview } from '../recipients/preview.tsx';
import { useRoutedRecipients } from '../recipients/recipients.ts';
import { StepList } from '../recipients/steps.tsx';
import { useMay } from '../session.tsx';
import { EscalationForm, questionFor, type EscalationProps } from './escalation-form.tsx';

export function Escalations({ onChanged }: { readonly onChanged: () => void }) {
  const read = useRead('escalations', (signal) => getVersioned('/v1/routing', signal), {
    isCached: false,
  });
  const used = useResource('/v1/escalations').data?.data;
  const mayWrite = useMay('channels:write');
  const [isAdding, setAdding] = useState(false);
  if (read.data === null) return <LoadState of={read} />;
  const {
    value: { spec },
    etag,
  } = read.data;
  const save = async (routing: object): Promise<void> => {
    await putVersioned('/v1/routing', routing, etag).finally(read.reload);
    onChanged();
  };
  const common = { spec, save, monitors: [] };
  const add = (
    <button type="button" onClick={() => setAdding(true)}>
      Add escalation
    </button>
  );
  return (
    <Section title="Escalations" aside={mayWrite && !isAdding && add}>
      {isAdding && <EscalationForm {...common} rule={null} onDone={() => setAdding(false)} />}
      <Escalation {...common} rule={spec} />
      {spec.routes?.map((rule) => {
        const id = escalationIdOf(rule);
        const monitors = used?.find((one) => one.id === id)?.monitors ?? [];
        return id !== null && <Escalation key={id} {...common} rule={rule} monitors={monitors} />;
      })}
    </Section>
  );
}

function Escalation(props: EscalationProps & { readonly rule: RoutingInput }) {
  const { spec, rule, monitors, save } = props;
  const mayWrite = useMay('channels:write');
  const [isEditing, setEditing] = useState(false);
  const recipients = useRoutedRecipients();
  const problems = usePreview({ ...questionFor(escalationIdOf(rule), monitors), routing: spec })
    .answer?.problems;
  const name = rule.name ?? 'Default';
  const users = plural(monitors.length, 'monitor');
  const usage =
    monitors.length === 0
      ? 'Not used yet. Choose it on a monitor, under Notify.'
      : `Chosen by ${users}.`;
  return (
    <div className="escalation" role="group" aria-label={name}>
      <h3>
        <bdi>{name}</bdi>
      </h3>
      <p className={rule !== spec && monitors.length === 0 ? 'warn' : 'muted'}>
        {rule === spec ? 'For monitors that choose nothing else and match no routing rule.' : usage}
      </p>
      {isEditing ? (
        <EscalationForm {...props} onDone={() => setEditing(false)} />
      ) : (
        <>
          <StepList rule={{ ...spec, ...rule }} recipients={recipients} />
          {problems && <p className="duty-warning">{problems.join(' ')}</p>}
          <div className="actions">
            {mayWrite && (
              <button type="button" onClick={() => setEditing(true)}>
                Edit escalation
              </button>
            )}
            {mayWrite && rule !== spec && (
              <ActionButton
                className="danger"
                confirm={`Delete this escalation?${monitors.length === 0 ? '' : ` The default or a routing rule takes over its ${users}.`}`}
                work={() =>
                  save({
                    ...spec,
                    routes: unlessEmpty(spec.routes?.filter((one) => one !== rule) ?? []),
                  })
                }
              >
                Delete
              </ActionButton>
            )}
          </div>
        </>
      )}
    </div>
  );
}
