/** Gives monitors to a client, after the server has said what that publishes. */
import { findClientGroup, type ClientResource, type MonitorUptime } from '@trustmonitor/protocol';
import { useState } from 'react';
import { useClientNames } from '../parts/use-clients.ts';
import { reloadAll } from '../api/resource.ts';
import { EditForm } from '../overview/bulk-form.tsx';
import { Dialog } from '../parts/dialog.tsx';
import { Picker } from '../parts/picker.tsx';

interface Props {
  readonly client: ClientResource;
  readonly all: readonly MonitorUptime[];
  readonly onClose: () => void;
}

export function AddMonitorsDialog({ client, all, onClose }: Props) {
  const [ids, setIds] = useState<string[]>([]);
  const nameOf = useClientNames();
  const others = all.filter((one) => one.client !== client.id);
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
          onValue={setIds}
        />
      </EditForm>
    </Dialog>
  );
}
