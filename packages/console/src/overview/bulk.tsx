/** Bulk actions on the selected monitors, shown in place of the table header. */
import type { MonitorUptime } from '@trustmonitor/protocol';
import { useState } from 'react';
import { deleteAll, setPaused, subjectOf } from '../api/actions.ts';
import { ActionButton } from '../parts/act.tsx';
import { Icon, Logo } from '../parts/icon.tsx';
import { lazyPart } from '../parts/lazy.tsx';
import { SilenceButton } from '../parts/silence-button.tsx';
import type { EditName } from './bulk-edit.tsx';
import { splitManaged } from '../model/managed.ts';
import { navigate } from '../navigation.tsx';
import { paths } from '../routes.ts';

const BulkEdit = lazyPart(async () => (await import('./bulk-edit.tsx')).BulkEdit);

const EDITS = [
  ['move', 'folder', 'Move to group'],
  ['set-channels', 'bell', 'Set channels'],
  ['set-schedule', 'pulse', 'Set schedule'],
  ['label', 'tag', 'Label'],
] as const;

/** In their common group, it gets their routes and their place on status pages. */
function linkToComposite(chosen: readonly MonitorUptime[]): string {
  const [group, ...others] = new Set(chosen.map((one) => one.group));
  const query = new URLSearchParams({ combine: chosen.map(({ monitor }) => monitor).join() });
  if (group && others.length === 0) query.set('group', group);
  return `${paths.newMonitor}?${query.toString()}`;
}

interface BulkProps {
  readonly chosen: readonly MonitorUptime[];
  readonly onChange: () => void;
  readonly onClear: () => void;
}

export function BulkActions({ chosen, onChange, onClear }: BulkProps) {
  const [edit, setEdit] = useState<EditName | null>(null);
  const subject = subjectOf(chosen);
  return (
    <>
      <b>{chosen.length} selected</b>
      <ActionButton work={() => setPaused(subject, 'pause', onChange)}>
        <Icon name="pause" /> Pause
      </ActionButton>
      <ActionButton work={() => setPaused(subject, 'resume', onChange)}>
        <Icon name="play" /> Resume
      </ActionButton>
      <SilenceButton subject={subject} onChange={onChange} className="">
        <Icon name="bellOff" /> Silence
      </SilenceButton>
      {EDITS.map(([name, icon, words]) => (
        <button
          key={name}
          type="button"
          aria-expanded={edit === name}
          onClick={() => setEdit(edit === name ? null : name)}
        >
          <Icon name={icon} /> {words}
        </button>
      ))}
      {chosen.length > 1 && chosen.every(({ type }) => type !== 'composite') && (
        <button type="button" onClick={() => navigate(linkToComposite(chosen))}>
          <Logo type="composite" /> Combine
        </button>
      )}
      <ActionButton
        work={() =>
          deleteAll(subject, splitManaged(chosen, true).includeOwned, onChange).then(onClear)
        }
      >
        <Icon name="bin" /> Delete
      </ActionButton>
      <button type="button" className="quiet" aria-label="Clear selection" onClick={onClear}>
        Clear
      </button>
      {edit !== null && (
        <BulkEdit
          key={edit}
          name={edit}
          chosen={chosen}
          onChange={onChange}
          onClose={() => setEdit(null)}
        />
      )}
    </>
  );
}
