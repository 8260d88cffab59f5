/** Gives monitors to a client, after the server has said what that publishes. */
import { findClientGroup, type ClientResource, type MonitorUptime } from '@trustmonitor/protocol';
import { useState } from 'react';
import { useClientNames } from '../parts/use-clients.ts';
import { joinMonitors } from '../api/monitor-lookup.ts';
import { reloadAll } from '../api/resource.ts';
import { EditForm } from '../overview/bulk-form.tsx';
import { Dialog } from '../parts/dialog.tsx';
import { usePickedMonitors } from '../parts/monitor-picker.tsx';
import { Picker } from '../parts/picker.tsx';

interface Props {
  readonly client: ClientResource;
  readonly onClose: () => void;
}

export function AddMonitorsDialog({ client, onClose }: Props) {
  const [ids, setIds] = useState<string[]>([]);
  const nameOf = useClientNames();
  const { known, onText } = usePickedMonitors(ids);
  // The next search replaces what the last one found, so the picked rows are kept.
  const [kept, setKept] = useState<readonly MonitorUptime[]>([]);
  const others = joinMonitors(kept, known).filter((one) => one.client !== client.id);
  const pick = (next: string[]): void => {
    setIds(next);
    setKept(others.filter(({ monitor }) => next.includes(monitor)));
  };
  const group = findClientGroup(client);
  return (
    <Dialog title="Add monitors" onClose={onClose}>
      <EditForm
        chosen={others.filter(({ monitor }) => ids.includes(monitor))}
        change={() => ({ action: 'move', client: client.id })}
        action={(words) => (ids.length === 0 ? 'Add monitors' : `Add ${words}`)}
        done={(words) => `Added ${words} to ${client.name}.`}
        onChange={reloadAll}
        onClose={onClose}
      >
        <Picker
          label="Monitors"
          hint={group === undefined ? '' : `They move to the group ${group}.`}
          options={others.map(({ monitor, name, client: owner }) => [
            monitor,
            owner === undefined ? name : `${name} (${nameOf(owner)})`,
          ])}
          value={ids}
          onValue={pick}
          onText={onText}
        />
      </EditForm>
    </Dialog>
  );
}
