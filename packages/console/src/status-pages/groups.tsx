/** Renames and reorders a status page's groups, and moves monitors within and between them. */
import { mayShow, selectsMonitors, shownState, type StatusPage } from '@trustmonitor/protocol';
import { useState, type DragEvent } from 'react';
import {
  moveGroup,
  moveTo,
  shownGroups,
  withAllOf,
  withGroup,
  withoutRule,
  type Member,
  type PageChanges,
  type ShownGroup,
} from './page-draft.ts';
import { AddComponent, ComponentRows } from './components.tsx';
import { joinMonitors, useMatching } from '../api/monitor-lookup.ts';
import { isSelectableGroup } from '../model/selector.ts';
import { ErrorMessage } from '../parts/basics.tsx';
import { useMonitorSearch } from '../parts/monitor-search.tsx';
import { Checkbox } from '../parts/field.tsx';
import { Mark } from '../parts/mark.tsx';
import { Folded } from '../parts/fold.tsx';
import { RowDetails } from './row-details.tsx';

interface GroupsProps {
  readonly page: StatusPage;
  readonly shown: readonly ShownGroup[];
  /** Those on the page, and those that are offered. */
  readonly monitors: readonly Member[];
  /** False while `shown` may lack a monitor. */
  readonly isComplete: boolean;
  readonly onChange: (changes: PageChanges) => void;
}

const DRAGGED = 'application/x-trustmonitor-monitor';

export function PageGroups({ page, onChange }: Pick<GroupsProps, 'page' | 'onChange'>) {
  const { groups } = page;
  const { offered, isPartial, read, field } = useMonitorSearch();
  const selectors = groups.map(({ select }) => select).filter(selectsMonitors);
  const matching = useMatching(isPartial ? selectors : []);
  // Status pages omit paused monitors.
  const monitors = joinMonitors(matching.monitors, offered).filter(
    (one) => one.state !== 'paused' && mayShow(page, one),
  );
  const shown = shownGroups(groups, monitors, page.names);
  const isComplete = read.data !== null && matching.isComplete;
  const props = { page, shown, monitors, isComplete, onChange };
  const add = (): void => onChange({ groups: withGroup(groups, `Group ${groups.length + 1}`) });
  return (
    <>
      <ErrorMessage error={read.error ?? matching.error} />
      {field}
      {matching.isCut && (
        <p className="public-note">
          The editor lists only the first monitors of a large group. Visitors see them all.
        </p>
      )}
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

/** Makes an element take dragged monitors: a group at its end, or a row in place of its `target`. */
function useDrop({ page, monitors, group, at, onChange }: GroupProps, target?: Member) {
  const [isOver, setOver] = useState(false);
  const onDrop = (event: DragEvent): void => {
    event.preventDefault();
    event.stopPropagation();
    setOver(false);
    const id = event.dataTransfer.getData(DRAGGED);
    const member = monitors.find(({ monitor }) => monitor === id);
    if (member !== undefined) onChange({ groups: moveTo(page.groups, member, at, target) });
  };
  const onDragOver = (event: DragEvent): void => {
    if (!group.isListed || !event.dataTransfer.types.includes(DRAGGED)) return;
    event.preventDefault();
    event.stopPropagation();
    setOver(true);
  };
  return { isOver, onDrop, onDragOver, onDragLeave: () => setOver(false) };
}

function Group(props: GroupProps) {
  const { name, members } = props.group;
  const { isOver, ...drop } = useDrop(props);
  return (
    <section
      className={isOver ? 'page-group drop-target' : 'page-group'}
      aria-label={name}
      {...drop}
    >
      <GroupHead {...props} />
      <ul>
        {members.map((member, place) => (
          <MemberRow key={member.monitor} {...props} member={member} place={place} />
        ))}
        <ComponentRows
          {...componentsOf(props)}
          details={(one) => <RowDetails {...one} page={props.page} onChange={props.onChange} />}
        />
      </ul>
      <GroupFoot {...props} />
    </section>
  );
}

function MemberRow(props: GroupProps & { readonly member: Member; readonly place: number }) {
  const { page, onChange, group, at, member, place } = props;
  const { groups, names = {} } = page;
  const { monitor, name } = member;
  const { isOver, ...drop } = useDrop(props, member);
  const move = (to: number | null, target?: Member): void =>
    onChange({ groups: moveTo(groups, member, to, target) });
  const shift = (by: 1 | -1): void => {
    const neighbour = group.members[place + by];
    if (neighbour !== undefined) move(at, neighbour);
  };
  const rename = (to: string): void => {
    const { [monitor]: _before, ...others } = names;
    onChange({ names: to === '' ? others : { ...others, [monitor]: to } });
  };
  return (
    <li
      className={isOver ? 'drop-target' : undefined}
      draggable={group.isListed}
      onDragStart={({ dataTransfer }) => dataTransfer.setData(DRAGGED, monitor)}
      {...drop}
    >
      <Mark tone={shownState(member)} size={15} />
      <details className="page-member">
        <summary>
          <bdi>{names[monitor] ?? name}</bdi>
        </summary>
        <div>
          <input
            aria-label={`Public name of ${name}`}
            placeholder="Name for visitors"
            value={names[monitor] ?? ''}
            onChange={({ target }) => rename(target.value)}
          />
          {group.isListed && <MoveMenu {...props} label={`Move ${name}`} onMove={move} />}
          {group.isListed && group.members.length > 1 && (
            <>
              <button type="button" aria-label={`Show ${name} earlier`} onClick={() => shift(-1)}>
                ↑
              </button>
              <button type="button" aria-label={`Show ${name} later`} onClick={() => shift(1)}>
                ↓
              </button>
            </>
          )}
        </div>
        <RowDetails page={page} id={monitor} name={name} onChange={onChange} />
      </details>
    </li>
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
      <div className="group-foot">{group.isListed && <AddMenu {...props} />}</div>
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

/** No monitor's id has a colon. */
const ALL_OF = 'group:';

/** Offers the monitor groups and the monitors that the page does not show. */
function AddMenu({ page: { groups }, group, at, shown, monitors, onChange }: GroupProps) {
  const onPage = new Set(shown.flatMap(({ members }) => members.map(({ monitor }) => monitor)));
  const others = monitors.filter(({ monitor }) => !onPage.has(monitor));
  const ruled = groups.flatMap(({ select }) => select?.groups ?? []);
  const wholes = [...new Set(monitors.flatMap((one) => one.group ?? []))]
    .filter((name) => isSelectableGroup(name) && !ruled.includes(name))
    .sort();
  if (others.length + wholes.length === 0) return null;
  const add = (value: string): void => {
    const member = others.find(({ monitor }) => monitor === value);
    if (member !== undefined) onChange({ groups: moveTo(groups, member, at) });
    else if (value.startsWith(ALL_OF))
      onChange({ groups: withAllOf(groups, at, value.slice(ALL_OF.length), monitors) });
  };
  return (
    <select
      aria-label={`Add a monitor to ${group.name}`}
      value=""
      onChange={({ target }) => add(target.value)}
    >
      <option value="">+ Add monitor</option>
      {wholes.map((name) => (
        <option key={name} value={ALL_OF + name}>
          All of {name}
        </option>
      ))}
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

function GroupHead({ page: { groups }, onChange, group, at, isComplete }: GroupProps) {
  const { name, isListed } = group;
  const rename = (to: string): void =>
    onChange({ groups: groups.map((one, i) => (i === at ? { ...one, name: to } : one)) });
  const list = (): void => onChange({ groups: withoutRule(groups, at, group) });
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
        <button
          type="button"
          title="Monitors are here by a rule"
          disabled={!isComplete}
          onClick={list}
        >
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
