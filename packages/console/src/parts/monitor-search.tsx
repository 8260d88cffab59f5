/** The monitors that a list offers: all of a small network. Of a large one, the first, or those that a search finds. */
import { useState } from 'react';
import { useFirstMonitors, useFound } from '../api/monitor-lookup.ts';
import { useLastSeen } from '../api/resource.ts';
import { Field } from './field.tsx';
import { useSettled } from './settled.ts';

export function useMonitorSearch() {
  const [text, setText] = useState('');
  const sought = useSettled(text).trim();
  const { monitors: first, groups, hasMore, read } = useFirstMonitors();
  const found = useFound(sought);
  const byId = first.toSorted((a, b) => (a.monitor < b.monitor ? -1 : 1));
  // The last matches stay while the next load.
  const lastFound = useLastSeen({ data: sought === '' ? null : found });
  const isPartial = hasMore || text !== '';
  return {
    groups,
    read,
    isPartial,
    offered: sought === '' ? byId : (lastFound ?? byId),
    field: isPartial && (
      <Field
        label="Find a monitor"
        type="search"
        placeholder="Name, group or label"
        value={text}
        onValue={setText}
        // Enter would save the form around it.
        onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
      />
    ),
  };
}
