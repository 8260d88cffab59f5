/** Who changed a resource, what they changed, and restoring a version. */
import type { Address, Path } from '@trustmonitor/client';
import {
  describeActor,
  fieldWords,
  valueWords,
  type ChangeResource,
  type FieldChange,
} from '@trustmonitor/protocol';
import { useEffect } from 'react';
import { useRoutedRecipients } from '../recipients/recipients.ts';
import { getUpTo, send } from '../api/client.ts';
import { ActionButton } from '../parts/act.tsx';
import { LoadState } from '../parts/basics.tsx';
import { More, useList } from '../parts/more.tsx';
import { Ago } from '../parts/time.tsx';
import { showToast } from '../model/toast.ts';

/** The resources that have a history. */
type WithChanges = { [P in Path]: `${P}/changes` extends Path ? P : never }[Path];

export interface ChangesProps {
  /** The resource's address in the API. */
  readonly path: Address<WithChanges>;
  readonly mayRestore: boolean;
  /** The list is read again when this changes. */
  readonly version?: unknown;
  /** The file that manages it, if any. */
  readonly owner?: string | null;
  /** A question to ask before this version is restored, if it needs one. */
  readonly confirm?: (spec: unknown) => Promise<string | null>;
  readonly pageSize?: number;
  readonly onRestored: () => void;
}

const DONE = { create: 'created it', update: 'changed it', delete: 'deleted it' } as const;

export function Changes({
  path,
  mayRestore,
  version,
  owner = null,
  confirm,
  pageSize = 5,
  onRestored,
}: ChangesProps) {
  const changes = `${path}/changes` as Address<'/v1/monitors/{id}/changes'>;
  const list = useList(changes, pageSize, {});
  const { data, reload } = list;
  useEffect(reload, [reload, version]);
  const put = async (body: unknown): Promise<void> => {
    await send('PUT', path, { body });
    reload();
    onRestored();
  };
  const present = data?.[0]?.spec ?? null;
  const restore = async ({ spec }: ChangeResource): Promise<void> => {
    await put(spec);
    const until = owner === null ? '' : ` until "${owner}" is applied again`;
    // The version that was replaced may have had a secret that this one lacks.
    const [, replaced] = (await getUpTo(changes, 2)).rows;
    const undone = replaced?.obstacle === undefined ? (replaced?.spec ?? null) : null;
    showToast(`Version restored${until}`, undone && (() => put(undone)));
  };
  const isRestorable = ({ spec }: ChangeResource): boolean =>
    mayRestore && spec !== null && JSON.stringify(spec) !== JSON.stringify(present);
  return (
    <>
      <LoadState of={list} />
      {data?.length === 0 && <p className="muted">No changes recorded.</p>}
      <ul className="rows changes">
        {data?.map((change, i) => (
          <li key={change.id}>
            <p className="grow">
              <b>
                <bdi>{describeActor(change)}</bdi>
              </b>{' '}
              {change.restored === true ? 'restored it' : DONE[change.action]}{' '}
              <span className="muted">
                <Ago at={change.at} />
              </span>
            </p>
            {i === 0 && <span className="tag">Current</span>}
            {isRestorable(change) && change.obstacle !== undefined && (
              <span className="muted">Cannot be restored: {change.obstacle}</span>
            )}
            {isRestorable(change) && change.obstacle === undefined && (
              <ActionButton
                work={() => restore(change)}
                confirm={confirm && (() => confirm(change.spec))}
              >
                Restore this version
              </ActionButton>
            )}
            {change.action === 'update' && <Difference fields={change.fields ?? []} />}
          </li>
        ))}
      </ul>
      <More list={list} what="changes" />
    </>
  );
}

interface DifferenceProps {
  readonly fields: readonly FieldChange[];
}

/** Asks for the names of rotations and people only if the change mentions one. */
export function Difference({ fields }: DifferenceProps) {
  const isOnCall = /"(?:rotation|person):/.test(JSON.stringify(fields));
  return isOnCall ? <NamedFields fields={fields} /> : <Fields fields={fields} />;
}

function NamedFields({ fields }: DifferenceProps) {
  return <Fields fields={fields} names={new Map(useRoutedRecipients())} />;
}

function Fields({ fields, names }: DifferenceProps & { readonly names?: Map<string, string> }) {
  return (
    <dl className="difference">
      {fields.map(({ field, before, after, hidden }) => (
        <div key={field}>
          <dt title={field}>{fieldWords(field)}</dt>
          <dd>
            {hidden === true && <span className="muted">changed (secret, not shown)</span>}
            {before !== undefined && <del>{valueWords(before, names)}</del>}
            {before !== undefined && (after === undefined ? ' removed' : ' → ')}
            {after !== undefined && <ins>{valueWords(after, names)}</ins>}
          </dd>
        </div>
      ))}
    </dl>
  );
}
