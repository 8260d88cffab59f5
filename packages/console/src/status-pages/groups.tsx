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
} from './page-draft.ts';
import { AddComponent, ComponentRows } from './components.tsx';
import { Checkbox } from '../parts/field.tsx';
import { Mark } from '../parts/mark.tsx';
import { Folded } from '../parts/fold.tsx';

interface GroupsProps {
  readonly page: StatusPage;
  readonly shown: readonly ShownGroup[];
  readonly monitors: readonly Member[];
  readonly onChange: (changes: PageChanges) => void;
}

const DRAGGED = 'application/x-trustmonitor-monitor';

export function PageGroups(props: GroupsProps) {
  const {
    page: { groups },
    shown,
    onChange,
  } = props;
  const add = (): void => onChange({ groups: withGroup(groups, `Group ${groups.length + 1}`) });
  return (
    <>
      {shown.map((group, at) => (
        <Group key={at} {...props} group={group} at={at} />
      ))}
      <button type="button" className="quiet" onClick={add}>
        + Add group
      </button>
    </>
  );
}

interface GroupProps extends GroupsProps {
  readonly group: ShownGroup;
  /** Its index in the page's groups. */
  readonly at: number;
}

function Group(props: GroupProps) {
  const { page, onChange, group, at } = props;
  const { groups, names = {} } = page;
  const { name, members, isListed } = group;
  const [isOver, setOver] = useState(false);
  const move = (monitor: string, to: number | null): void =>
    onChange({ groups: moveTo(groups, monitor, to) });
  const rename = (monitor: string, to: string): void => {
    const { [monitor]: _before, ...others } = names;
    onChange({ names: to === '' ? others : { ...others, [monitor]: to } });
  };
  const take = (event: DragEvent): void => {
    event.preventDefault();
    setOver(false);
    const monitor = event.dataTransfer.getData(DRAGGED);
    if (monitor !== '') move(monitor, at);
  };
  const allow = (event: DragEvent): void => {
    if (!isListed || !event.dataTransfer.types.includes(DRAGGED)) return;
    event.preventDefault();
    setOver(true);
  };
  return (
    <section
      className={isOver ? 'page-group drop-target' : 'page-group'}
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
            <details className="page-member">
              <summary>
                <bdi>{names[monitor] ?? own}</bdi>
              </summary>
              <div>
                <input
                  aria-label={`Public name of ${own}`}
                  placeholder="Name for visitors"
                  value={names[monitor] ?? ''}
                  onChange={({ target }) => rename(monitor, target.value)}
                />
                {isListed && (
                  <MoveMenu {...props} label={`Move ${own}`} onMove={(to) => move(monitor, to)} />
                )}
              </div>
            </details>
          </li>
        ))}
        <ComponentRows {...componentsOf(props)} />
      </ul>
      <GroupFoot {...props} />
    </section>
  );
}

function componentsOf({ page: { groups }, at, onChange }: GroupProps) {
  return {
    components: groups[at]?.components ?? [],
    onChange: (components: NonNullable<StatusPage['groups'][number]['components']>) =>
      onChange({ groups: groups.map((one, i) => (i === at ? { ...one, components } : one)) }),
  };
}

function GroupFoot(props: GroupProps) {
  const {
    page: { groups },
    monitors,
    group,
    at,
    onChange,
  } = props;
  const ids = groups.flatMap(({ components = [] }) => components.map(({ id }) => id));
  const fold = (folded: boolean): void =>
    onChange({ groups: groups.map((one, i) => (i === at ? { ...one, folded } : one)) });
  return (
    <>
      {!group.isListed && (
        <p className="public-note">
          A rule fills this group: new monitors that match it appear here too. Choose “Edit list” to
          keep it to these.
        </p>
      )}
      <div className="group-foot">
        {group.isListed && (
          <AddMenu
            {...props}
            onAdd={(monitor) => onChange({ groups: moveTo(groups, monitor, at) })}
          />
        )}
      </div>
      <Folded title="Components and folding">
        <div className="group-foot">
          <AddComponent
            {...componentsOf(props)}
            taken={[...ids, ...monitors.map(({ monitor }) => monitor)]}
          />
          <div className="boxes">
            <Checkbox label="Start folded" checked={groups[at]?.folded === true} onCheck={fold} />
          </div>
        </div>
      </Folded>
    </>
  );
}

/** Offers the monitors that the page does not show. */
function AddMenu({ group, shown, monitors, onAdd }: GroupProps & { onAdd: (id: string) => void }) {
  const onPage = new Set(shown.flatMap(({ members }) => members.map(({ monitor }) => monitor)));
  const others = monitors.filter(({ monitor }) => !onPage.has(monitor));
  if (others.length === 0) return null;
  return (
    <select
      aria-label={`Add a monitor to ${group.name}`}
      value=""
      onChange={({ target }) => onAdd(target.value)}
    >
      <option value="">+ Add monitor</option>
      {others.map(({ monitor, name }) => (
        <option key={monitor} value={monitor}>
          {name}
        </option>
      ))}
    </select>
  );
}

interface MoveMenuProps extends GroupProps {
  readonly label: string;
  /** Null: off the page. */
  readonly onMove: (to: number | null) => void;
}

function MoveMenu({ label, shown, at: from, onMove }: MoveMenuProps) {
  const targets = [...shown.entries()].filter(([at, { isListed }]) => isListed && at !== from);
  return (
    <select
      aria-label={label}
      value=""
      onChange={({ target }) => onMove(target.value === 'off' ? null : Number(target.value))}
    >
      <option value="">Move to…</option>
      {targets.map(([at, { name }]) => (
        <option key={at} value={at}>
          {name}
        </option>
      ))}
      <option value="off">Remove from page</option>
    </select>
  );
}

function GroupHead({ page: { groups }, onChange, group, at }: GroupProps) {
  const { name, isListed } = group;
  const rename = (to: string): void =>
    onChange({ groups: groups.map((one, i) => (i === at ? { ...one, name: to } : one)) });
  const list = (): void => onChange({ groups: listed(groups, at, group) });
  const shift = (by: 1 | -1): void => onChange({ groups: moveGroup(groups, at, by) });
  const remove = (): void => onChange({ groups: groups.toSpliced(at, 1) });
  return (
    <div className="group-head">
      <input
        aria-label="Group name"
        required
        maxLength={100}
        value={name}
        onChange={({ target }) => rename(target.value)}
      />
      {!isListed && (
        <button type="button" title="Monitors are here by a rule" onClick={list}>
          Edit list
        </button>
      )}
      <button type="button" aria-label={`Move ${name} up`} onClick={() => shift(-1)}>
        ↑
      </button>
      <button type="button" aria-label={`Move ${name} down`} onClick={() => shift(1)}>
        ↓
      </button>
      {groups.length > 1 && (
        <button type="button" aria-label={`Remove ${name}`} onClick={remove}>
          ×
        </button>
      )}
    </div>
  );
}
