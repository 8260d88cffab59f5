/** The ways in which an outage would not reach a person, each with its remedy. */
import { route } from '@trustmonitor/client';
import {
  IMPORT_OWNER,
  SILENT_LABEL,
  type BulkInput,
  type GapResource,
} from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { EDIT, nameSome, reportChange } from '../model/outcomes.ts';
import { showReport } from '../model/toast.ts';
import { reloadAll, useResource, type Resource } from '../api/resource.ts';
import { plural } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { ErrorMessage, Section } from '../parts/basics.tsx';
import { MonitorLink } from '../parts/monitor-link.tsx';
import { gapWords } from '../recipients/gap-words.ts';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';

const MAX_NAMED = 8;
/** The kinds that are no gap for a monitor that is meant to be silent. */
const MAY_BE_MEANT: ReadonlySet<string> = new Set(['nobody', 'not_on_call', 'late']);

type Props = { readonly gaps: Resource<{ readonly data: readonly GapResource[] }> };

/** In the page's lead, so that gaps are seen at once, and move nothing when they arrive. */
export function GapCount({ gaps: { data } }: Props) {
  const count = data?.data.length ?? 0;
  if (count === 0) return null;
  return (
    <a href="#gaps" className="tag alarming">
      {plural(count, 'paging problem')}
    </a>
  );
}

function showIfLinked(section: HTMLElement | null): void {
  if (window.location.hash === '#gaps') section?.scrollIntoView();
}

export function Gaps({ gaps: { data, error, reload } }: Props) {
  if (data === null) return <ErrorMessage error={error} retry={reload} />;
  if (data.data.length === 0) return null;
  return (
    <div id="gaps" ref={showIfLinked}>
      <Section title="Paging problems" aside="Now and in the next two weeks">
        <ul className="rows gaps">
          {data.data.map((gap) => (
            <Gap key={gap.id} gap={gap} />
          ))}
        </ul>
      </Section>
    </div>
  );
}

function Gap({ gap }: { readonly gap: GapResource }) {
  const { monitors, unreachedAlerts } = gap;
  const mayFix = useMay('monitors:write') && monitors.length > 0;
  // The button does what the remedy says to write in a file.
  const hasButton = mayFix && gap.fix !== undefined;
  const { summary, remedy } = gapWords(gap);
  return (
    <li>
      <div className="grow">
        <b>
          <bdi>{summary}.</bdi>
        </b>
        <Subjects gap={gap} />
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

function Subjects({ gap: { monitors, slos, sources } }: { readonly gap: GapResource }) {
  const all = [
    ...monitors.map((id) => <MonitorLink key={id} id={id} />),
    ...slos.map((id) => <SloLink key={`slo ${id}`} id={id} />),
    ...sources.map((id) => (
      <Link key={`source ${id}`} to={paths.sources}>
        source {id}
      </Link>
    )),
  ];
  if (all.length === 0) return null;
  return (
    <p>
      {all.slice(0, MAX_NAMED).flatMap((link, i) => (i === 0 ? [link] : [', ', link]))}
      {all.length > MAX_NAMED && ` and ${all.length - MAX_NAMED} more`}
    </p>
  );
}

function SloLink({ id }: { readonly id: string }) {
  const { data, error } = useResource(route('/v1/slos/{id}', { id }));
  if (data === null && error === null) return '…';
  return (
    <Link to={paths.slo(id)}>
      SLO <bdi>{data?.name ?? id}</bdi>
    </Link>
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
  const change = async (edit: BulkInput): Promise<void> => {
    const { monitors } = await write('POST', '/v1/bulk', { ...edit, ids, includeOwned: true });
    reloadAll();
    showReport(reportChange({ monitors: ids, words: nameSome(ids) }, monitors, EDIT));
  };
  const add = async (recipient: string): Promise<void> => {
    const withEscalation = fix?.withEscalation === true;
    await change({ action: 'add-recipient', recipient, withEscalation });
  };
  const mark = async (): Promise<void> => {
    const labels = { [SILENT_LABEL.name]: SILENT_LABEL.value };
    await change({ action: 'label', labels });
  };
  return (
    <div className="actions">
      {fix && (
        <ActionButton className="primary" confirm={undone} work={() => add(fix.recipient)}>
          Add {them} to {fix.withEscalation === true ? 'the escalation' : fix.name}
        </ActionButton>
      )}
      {MAY_BE_MEANT.has(kind) && (
        <ActionButton confirm={undone ?? `Stop listing ${them} as a problem?`} work={mark}>
          Mark as meant to be silent
        </ActionButton>
      )}
    </div>
  );
}
