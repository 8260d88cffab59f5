/** Renames and reorders a status page's groups, and moves monitors between them. */
import type { StatusPage } from '@trustmonitor/protocol';
import { useState, type DragEvent } from 'react';
import {
  listed,
  moveGroup,
  moveTo,
  withGroup,
  type Member,
  type PageChanges,
  type ShownGroup,
} from '../model/page-draft.ts';
import { Mark } from '../parts/mark.tsx';

interface GroupsProps {
  readonly page: StatusPage;
  readonly shown: readonly ShownGroup[];
  readonly monitors: readonly Member[];
  readonly onChange: (changes: PageChanges) => void;
}

const DRAGGED = 'application/x-trustmonitor-monitor';

export function PageGroups({ page, shown, monitors, onChange }: GroupsProps) {
  const { groups, names = {} } = page;
  const setGroups = (next: StatusPage['groups']): void => onChange({ groups: next });
  const rename = (monitor: string, name: string): void => {
    const { [monitor]: _before, ...others } = names;
    onChange({ names: name === '' ? others : { ...others, [monitor]: name } });
  };
  const inPlace = new Set(shown.flatMap(({ members }) => members.map(({ monitor }) => monitor)));
  return (
    <>
      {shown.map((group, i) => (
        <Group
          key={i}
          group={group}
          names={names}
          others={monitors.filter(({ monitor }) => !inPlace.has(monitor))}
          targets={shown.map(({ name, isListed }, at) => ({ name, at, isListed }))}
          at={i}
          onRename={(name) => setGroups(groups.map((one, k) => (k === i ? { ...one, name } : one)))}
          onRenameMonitor={rename}
          onMove={(monitor, to) => setGroups(moveTo(groups, monitor, to))}
          onList={() => setGroups(listed(groups, i, group))}
          onOrder={(by) => setGroups(moveGroup(groups, i, by))}
          onRemove={groups.length === 1 ? null : () => setGroups(groups.toSpliced(i, 1))}
        />
      ))}
      <button
        type="button"
        className="quiet"
        onClick={() => setGroups(withGroup(groups, `Group ${groups.length + 1}`))}
      >
        + Add group
      </button>
    </>
  );
}

interface Target {
  readonly name: string;
  readonly at: number;
  readonly isListed: boolean;
}

interface GroupProps {
  readonly group: ShownGroup;
  readonly names: Readonly<Record<string, string>>;
  /** Monitors that the page does not show. */
  readonly others: readonly Member[];
  readonly targets: readonly Target[];
  readonly at: number;
  readonly onRename: (name: string) => void;
  readonly onRenameMonitor: (monitor: string, name: string) => void;
  readonly onMove: (monitor: string, to: number | null) => void;
  /** Replaces the group's rule with a list of its monitors. */
  readonly onList: () => void;
  readonly onOrder: (by: 1 | -1) => void;
  readonly onRemove: (() => void) | null;
}

function Group(props: GroupProps) {
  const { group, names, others, targets, at, onRenameMonitor, onMove } = props;
  const { name, members, isListed } = group;
  const [isOver, setOver] = useState(false);
  const take = (event: DragEvent): void => {
    event.preventDefault();
    setOver(false);
    const monitor = event.dataTransfer.getData(DRAGGED);
    if (monitor !== '') onMove(monitor, at);
  };
  const allow = (event: DragEvent): void => {
    if (!isListed || !event.dataTransfer.types.includes(DRAGGED)) return;
    event.preventDefault();
    setOver(true);
  };
  return (
    <section
      className={isOver ? 'page-group over' : 'page-group'}
      aria-label={name}
      onDragOver={allow}
      onDragLeave={() => setOver(false)}
      onDrop={take}
    >
      <GroupHead {...props} />
      <ul>
        {members.map(({ monitor, name: own, state }) => (
          <li
            key={monitor}
            draggable={isListed}
            onDragStart={({ dataTransfer }) => dataTransfer.setData(DRAGGED, monitor)}
          >
            <Mark tone={state} size={15} />
            <input
              aria-label={`Public name of ${own}`}
              placeholder={own}
              value={names[monitor] ?? ''}
              onChange={({ target }) => onRenameMonitor(monitor, target.value)}
            />
            {isListed && (
              <MoveMenu
                label={`Move ${own}`}
                targets={targets.filter((one) => one.isListed && one.at !== at)}
                onMove={(to) => onMove(monitor, to)}
              />
            )}
          </li>
        ))}
        {members.length === 0 && <li className="muted">No monitors yet. Drag one here.</li>}
      </ul>
      {isListed && others.length > 0 && (
        <select
          aria-label={`Add a monitor to ${name}`}
          value=""
          onChange={({ target }) => onMove(target.value, at)}
        >
          <option value="">+ Add monitor</option>
          {others.map(({ monitor, name: own }) => (
            <option key={monitor} value={monitor}>
              {own}
            </option>
          ))}
        </select>
      )}
    </section>
  );
}

interface MoveMenuProps {
  readonly label: string;
  readonly targets: readonly Target[];
  /** Null: off the page. */
  readonly onMove: (to: number | null) => void;
}

function MoveMenu({ label, targets, onMove }: MoveMenuProps) {
  return (
    <select
      aria-label={label}
      value=""
      onChange={({ target }) => onMove(target.value === 'off' ? null : Number(target.value))}
    >
      <option value="">Move to…</option>
      {targets.map(({ name, at }) => (
        <option key={at} value={at}>
          {name}
        </option>
      ))}
      <option value="off">Remove from page</option>
    </select>
  );
}

function GroupHead({ group, onRename, onList, onOrder, onRemove }: GroupProps) {
  const { name, isListed } = group;
  return (
    <div className="group-head">
      <input
        aria-label="Group name"
        required
        maxLength={100}
        value={name}
        onChange={({ target }) => onRename(target.value)}
      />
      {!isListed && (
        <button type="button" title="Monitors are here by a rule" onClick={onList}>
          Edit list
        </button>
      )}
      <button type="button" aria-label={`Move ${name} up`} onClick={() => onOrder(-1)}>
        ↑
      </button>
      <button type="button" aria-label={`Move ${name} down`} onClick={() => onOrder(1)}>
        ↓
      </button>
      {onRemove !== null && (
        <button type="button" aria-label={`Remove ${name}`} onClick={onRemove}>
          ×
        </button>
      )}
    </div>
  );
}
