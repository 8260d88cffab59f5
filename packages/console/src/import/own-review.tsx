/** Shows the plan of monitors files, and applies it. */
import {
  describePublished,
  faultsOfRefusal,
  formatFault,
  listOtherChanges,
  summarise,
  takenFrom,
  withMovedOwners,
  type Fault,
  type LoadedMonitors,
} from '@trustmonitor/import/monitors-file';
import { describeGap, type PlanResult } from '@trustmonitor/protocol';
import { useMemo, useState } from 'react';
import { ApiProblem, Unchecked, write } from '../api/client.ts';
import { useRead } from '../api/resource.ts';
import { Difference } from '../changes/changes.tsx';
import { showToast } from '../model/toast.ts';
import { useAction } from '../parts/act.tsx';
import { ErrorMessage, PageHead, Section } from '../parts/basics.tsx';
import { Table } from '../parts/basics.tsx';
import { loadOwnFiles, type OwnFiles } from './own-files.ts';
import { MissingValues } from './review.tsx';

const MAX_FAULTS = 20;

interface ReviewProps {
  readonly files: OwnFiles;
  readonly onDone: () => void;
  readonly onCancel: () => void;
}

export function OwnReview({ files, onDone, onCancel }: ReviewProps) {
  const [env, setEnv] = useState<Readonly<Record<string, string>>>({});
  // A key of its own for each reading, so that no earlier plan is shown for it.
  const read = useMemo(
    () => ({ ...loadOwnFiles(files, env), key: `plan ${Math.random()}` }),
    [files, env],
  );
  const [variables] = useState(read.unset);
  return (
    <>
      <PageHead
        title="Import a monitors file"
        lead="Nothing changes until you apply the plan, and nothing is deleted."
        actions={
          <button type="button" onClick={onCancel}>
            Cancel
          </button>
        }
      />
      <MissingValues
        labels={variables}
        aside="The file’s variables"
        onValue={(name, value) => setEnv(env[name] === value ? env : { ...env, [name]: value })}
      />
      {read.ok ? (
        <Plan onDone={onDone} key={read.key} id={read.key} loaded={read.loaded} />
      ) : (
        <Faults faults={read.faults} />
      )}
    </>
  );
}

function Faults({ faults }: { readonly faults: readonly Fault[] }) {
  return (
    <div className="fault" role="alert">
      <ul>
        {faults
          .slice(0, MAX_FAULTS)
          .map(formatFault)
          .map((fault) => (
            <li key={fault}>{fault}</li>
          ))}
        {faults.length > MAX_FAULTS && <li>and {faults.length - MAX_FAULTS} more</li>}
      </ul>
    </div>
  );
}

interface PlanProps extends Pick<ReviewProps, 'onDone'> {
  readonly id: string;
  readonly loaded: LoadedMonitors;
}

function Plan({ id, loaded, onDone }: PlanProps) {
  const send = async (path: '/v1/plan' | '/v1/apply'): Promise<PlanResult> =>
    withMovedOwners(await write('POST', path, new Unchecked(loaded.body)), loaded.body);
  const plan = useRead(id, () => send('/v1/plan'));
  const act = useAction();
  const apply = async (): Promise<void> => {
    showToast(`Applied: ${summarise(await send('/v1/apply'), true)}.`);
    onDone();
  };
  const error = act.error ?? plan.error;
  const faults = error instanceof ApiProblem ? faultsOfRefusal(error, loaded) : null;
  if (faults !== null) return <Faults faults={faults} />;
  if (!plan.data)
    return error === null ? <p>Planning…</p> : <ErrorMessage error={error} retry={plan.reload} />;
  return (
    <Section title={`Plan: ${summarise(plan.data, false)}`} aside={`Owner: ${plan.data.owner}`}>
      {plan.data.published?.map((one) => (
        <p key={one.page} className="warn">
          {describePublished(one)}
        </p>
      ))}
      {plan.data.gaps?.map((gap) => (
        <p key={gap.id} className="warn">
          <bdi>{describeGap(gap)}.</bdi>
        </p>
      ))}
      {plan.data.pagingNotes?.map((note) => (
        <p key={note}>
          <bdi>{note}</bdi>
        </p>
      ))}
      <Changes plan={plan.data} />
      <ErrorMessage error={error} />
      <p>
        <button
          type="button"
          className="primary"
          disabled={act.isBusy}
          onClick={() => act.run(apply)}
        >
          Apply plan
        </button>
      </p>
    </Section>
  );
}

function Changes({ plan }: { readonly plan: PlanResult }) {
  const changes = [
    ...plan.changes.map((one) => ({ ...one, id: `monitor ${one.id}` })),
    ...(plan.slos ?? []).map((one) => ({ ...one, id: `SLO ${one.id}` })),
    ...listOtherChanges(plan),
  ];
  return (
    <Table frame={{ className: 'table-scroll' }} columns={['Resource', 'Change', 'Details']}>
      {changes.map((change) => (
        <tr key={change.id}>
          <th scope="row">{change.id}</th>
          <td>{change.action}</td>
          <td>
            {takenFrom(change, plan.owner) && `Owner: ${takenFrom(change, plan.owner)}`}
            <Difference fields={change.fields ?? []} />
          </td>
        </tr>
      ))}
    </Table>
  );
}
