/** The ways in which an outage would not reach a person, each with its remedy. */
import { SILENT_LABEL, type GapResource } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { reloadAll, useResource } from '../api/resource.ts';
import { plural } from '../model/words.ts';
import { IMPORT_OWNER } from '../overview/managed.ts';
import { ActionButton } from '../parts/act.tsx';
import { ErrorMessage, Section } from '../parts/basics.tsx';
import { MonitorLink } from '../parts/monitor-link.tsx';
import { useMay } from '../session.tsx';

const MAX_NAMED = 8;
/** The kinds that are no gap for a monitor that is meant to be silent. */
const MAY_BE_MEANT: ReadonlySet<string> = new Set(['nobody', 'not_on_call', 'late']);

export function Gaps() {
  const { data, error, reload } = useResource('/v1/gaps', { everyMs: 30_000 });
  if (data === null) return <ErrorMessage error={error} retry={reload} />;
  if (data.data.length === 0) return null;
  return (
    <Section title="Gaps" aside="Now and in the next two weeks">
      <ul className="rows gaps">
        {data.data.map((gap) => (
          <Gap key={gap.id} gap={gap} />
        ))}
      </ul>
    </Section>
  );
}

function Gap({ gap }: { readonly gap: GapResource }) {
  const { summary, remedy, monitors, slos, sources, unreachedAlerts } = gap;
  const mayFix = useMay('monitors:write') && monitors.length > 0;
  // The button does what the remedy says to write in a file.
  const hasButton = mayFix && gap.fix !== undefined;
  const more = monitors.length - MAX_NAMED;
  const names = [
    ...monitors.slice(0, MAX_NAMED).map((id) => <MonitorLink key={id} id={id} />),
    ...(more > 0 ? [`${more} more`] : []),
    ...slos.map((id) => `SLO ${id}`),
    ...sources.map((id) => `source ${id}`),
  ];
  return (
    <li>
      <div className="grow">
        <b>
          <bdi>{summary}.</bdi>
        </b>
        {names.length > 0 && <p>{names.flatMap((name, i) => (i === 0 ? [name] : [', ', name]))}</p>}
        {unreachedAlerts !== undefined && (
          <p>{plural(unreachedAlerts, 'alert')} reached nobody so far.</p>
        )}
        {!hasButton && (
          <p className="muted">
            {remedy.split('`').map((part, i) => (i % 2 === 0 ? part : <code key={i}>{part}</code>))}
          </p>
        )}
      </div>
      {mayFix && <Remedies gap={gap} />}
    </li>
  );
}

function Remedies({
  gap: { kind, monitors: ids, owners = [], fix },
}: {
  readonly gap: GapResource;
}) {
  const files = owners.filter((owner) => owner !== IMPORT_OWNER);
  const undone =
    files.length === 0
      ? undefined
      : `The next apply of ${files.join(', ')} undoes this, unless you edit the file too. Go on?`;
  const them = ids.length === 1 ? 'it' : 'them';
  const add = async (recipient: string): Promise<void> => {
    await write('POST', '/v1/bulk', {
      ids,
      action: 'add-recipient',
      recipient,
      includeOwned: true,
    });
    reloadAll();
  };
  const mark = async (): Promise<void> => {
    const labels = { [SILENT_LABEL.name]: SILENT_LABEL.value };
    await write('POST', '/v1/bulk', { ids, action: 'label', labels });
    reloadAll();
  };
  return (
    <div className="actions">
      {fix && (
        <ActionButton className="primary" confirm={undone} work={() => add(fix.recipient)}>
          Add {them} to {fix.name}
        </ActionButton>
      )}
      {MAY_BE_MEANT.has(kind) && (
        <ActionButton confirm={undone ?? `Stop listing ${them} as a gap?`} work={mark}>
          Mark as meant to be silent
        </ActionButton>
      )}
    </div>
  );
}
