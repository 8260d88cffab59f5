/** Chooses the client, group or monitor that a report is about. */
import type { ClientResource } from '@trustmonitor/protocol';
import { setQuery } from '../navigation.tsx';
import { Select } from '../parts/field.tsx';
import { useMonitorSearch } from '../parts/monitor-search.tsx';
import type { Subject } from './requests.ts';

interface Props {
  /** With the removed ones. */
  readonly clients: readonly ClientResource[];
  readonly subject: Subject;
  /** Of the subject, which a large network may not offer. */
  readonly name: string;
}

function readSubject(subject: Subject): [kind: string, name: string] {
  if ('client' in subject) return ['client', subject.client];
  return 'group' in subject ? ['group', subject.group] : ['monitor', subject.monitor];
}

function choose(option: string): void {
  const at = option.indexOf(':');
  setQuery({
    client: null,
    group: null,
    monitor: null,
    timezone: null,
    sender: null,
    [option.slice(0, at)]: option.slice(at + 1),
  });
}

export function SubjectSelect({ clients, subject, name: chosen }: Props) {
  const { offered: monitors, groups: known, field } = useMonitorSearch();
  const groups = known.toSorted();
  const namesakes = Map.groupBy(monitors, ({ name }) => name);
  const options = new Map<string, string>([
    ...clients.map(
      ({ id, name, removedAt }) =>
        [`client:${id}`, `${removedAt === null ? 'Client' : 'Removed client'}: ${name}`] as const,
    ),
    ...groups.map((group) => [`group:${group}`, `Group: ${group}`] as const),
    ...monitors.map(
      ({ monitor: id, name }) =>
        [`monitor:${id}`, namesakes.get(name)?.length === 1 ? name : `${name} (${id})`] as const,
    ),
  ]);
  const value = readSubject(subject).join(':');
  if (!options.has(value)) options.set(value, chosen);
  const label = clients.length === 0 ? 'Monitor or group' : 'Monitor, group or client';
  return (
    <>
      {field}
      <Select label={label} value={value} options={[...options]} onValue={choose} />
    </>
  );
}
