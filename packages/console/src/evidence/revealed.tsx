/** What evidence shows to outsiders, listed before it is shared or published. */
import { route } from '@trustmonitor/client';
import {
  decodeCheck,
  exposedSecrets,
  listSpellings,
  type Bundle,
  type CheckDefinition,
  type Envelope,
  type ReportSummary,
} from '@trustmonitor/protocol';
import { useState, useMemo, type ReactNode } from 'react';
import { hasStatus } from '../api/client.ts';
import { useResource, useText, usePart } from '../api/resource.ts';
import { textOf } from '../model/statement.ts';
import { LoadState, ReloadError } from '../parts/basics.tsx';
import { listValues } from './value-words.ts';

type IncidentProps = Readonly<Record<'id' | 'monitor', string>>;

export function RevealedByIncident(incident: IncidentProps) {
  return (
    <div className="revealed">
      <p>
        Anyone with the link sees the monitor’s name and address, the places of its regions, and
        everything below. The link also shows later steps of this incident.
      </p>
      <IncidentValues {...incident} />
    </div>
  );
}

export function RevealedByReports({ reports }: { readonly reports: readonly ReportSummary[] }) {
  return (
    <div className="revealed">
      <p>
        Anyone who gets the report sees each monitor’s name and address, its figures and changes,
        and your agents and their public keys. For each incident, they see the check’s settings and
        what the agents saw.
        {reports.some(({ vendor }) => vendor !== undefined) &&
          ' The report of its vendor’s status page is included.'}
      </p>
      {reports.map(({ monitor, name, targets, incidentIds }) => (
        <Folded key={monitor} title={name} isOpen={reports.length <= MAX_UNFOLDED}>
          <List of={[{ monitorId: monitor, address: targets }]} />
          {incidentIds.map((id, i) => (
            <Folded key={id} title={`The evidence of incident ${i + 1}`} isOpen={i === 0}>
              <IncidentValues id={id} monitor={monitor} />
            </Folded>
          ))}
        </Folded>
      ))}
    </div>
  );
}

/** Read from the very file that would be shared. */
function IncidentValues({ id, monitor }: IncidentProps) {
  const evidence = useText(route('/v1/incidents/{id}/evidence', { id }), {
    on: (event) => 'incident' in event && event.incident === id,
  });
  if (evidence.data === null) {
    return hasStatus(evidence.error, 409) ? (
      <RevealedByMonitors monitors={[{ id: monitor, name: 'The check' }]} />
    ) : (
      <LoadState of={evidence} />
    );
  }
  const { definitions, votes, chain, incident, keyrings } = JSON.parse(evidence.data) as Bundle;
  const results = votes.map(({ leaf }): unknown => JSON.parse(leaf));
  return (
    <div className="revealed">
      {definitions.map((check, i) => (
        <Check key={i} title="The check" check={check} isOpen />
      ))}
      <Values title="What the agents saw" of={results} />
      <Values title="The incident’s steps" of={[...chain, incident].map(payloadOf)} />
      <Folded title="Your network’s agents and public keys">
        <RingValues rings={keyrings} />
      </Folded>
    </div>
  );
}

function RingValues({ rings }: { readonly rings: Bundle['keyrings'] }) {
  const { data: part, error } = usePart(() => import('./ring-contents.ts'));
  const contents = useMemo(() => part?.listRingContents(rings) ?? [], [part, rings]);
  return error === null ? <List of={contents} /> : <ReloadError error={error} />;
}

const payloadOf = ({ payload }: Envelope): unknown => JSON.parse(textOf(payload));

interface Named {
  readonly id: string;
  readonly name: string;
}

/** More are loaded only when they are unfolded. */
const MAX_UNFOLDED = 3;

export function RevealedByMonitors({ monitors }: { readonly monitors: readonly Named[] }) {
  return (
    <div className="revealed">
      <p>
        Each monitor’s address becomes public. Evidence shows the names of your regions and agents,
        the reasons for manual steps, and what the agents saw: addresses, status, some response
        headers, certificates and failures. It shows each check as it was then, which today is:
      </p>
      {monitors.map(({ id, name }) => (
        <Folded key={id} title={name} isOpen={monitors.length <= MAX_UNFOLDED}>
          <StoredCheck id={id} />
        </Folded>
      ))}
    </div>
  );
}

function StoredCheck({ id }: { readonly id: string }) {
  const read = useResource(route('/v1/monitors/{id}', { id }));
  if (read.data === null) return <LoadState of={read} />;
  return <CheckValues check={read.data.check} />;
}

function Check({ check, ...folded }: Fold & { readonly check: CheckDefinition }) {
  return (
    <Folded {...folded}>
      <CheckValues check={check} />
    </Folded>
  );
}

function CheckValues({ check }: { readonly check: CheckDefinition }) {
  const exposed = exposedSecrets({ check });
  const rule = decodeCheck(check).rule ?? null;
  const meanings = listSpellings(check).map(
    ({ path, name, value }) => `${path} means ${name}: ${value}`,
  );
  return (
    <>
      {exposed.length > 0 && (
        <p className="warn">Readable, and looks like a secret: {exposed.join(', ')}</p>
      )}
      <List of={[rule ?? check]} />
      {rule === null && meanings.length > 0 && (
        <p className="muted">In this signed form, {meanings.join('; ')}.</p>
      )}
    </>
  );
}

interface Fold {
  readonly title: string;
  readonly isOpen?: boolean;
}

function Folded({ title, isOpen = false, children }: Fold & { readonly children: ReactNode }) {
  const [isShown, setShown] = useState(isOpen);
  return (
    <details open={isShown} onToggle={({ currentTarget }) => setShown(currentTarget.open)}>
      <summary>
        <bdi>{title}</bdi>
      </summary>
      {isShown && children}
    </details>
  );
}

const Values = ({ title, of }: Fold & { readonly of: readonly unknown[] }) => (
  <Folded title={title}>
    <List of={of} />
  </Folded>
);

function List({ of }: { readonly of: readonly unknown[] }) {
  return (
    <dl>
      {listValues(of).flatMap(([name, text]) => [
        <dt key={`name ${name}`}>{name}</dt>,
        <dd key={`value ${name}`}>{text}</dd>,
      ])}
    </dl>
  );
}
