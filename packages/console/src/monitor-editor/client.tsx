/** Shows and chooses the client of a monitor. */
import { findClientGroup } from '@trustmonitor/protocol';
import { useClients } from '../parts/use-clients.ts';
import { ClientSelect } from '../parts/client.tsx';
import { usePlaces } from '../status-pages/public-places.tsx';
import type { FormProps } from './bind.ts';
import { selectableOf } from './selectable.ts';

export function MonitorClient(props: FormProps & { readonly id: string | null }) {
  const { id, written, onChange, errorAt } = props;
  const clients = useClients().data ?? [];
  const monitor = selectableOf(id, written);
  // Where the form leaves it open, the server knows whose the monitor will be.
  const isOpen = clients.length > 0 && monitor.client === undefined;
  const { data } = usePlaces(isOpen ? monitor : null);
  const choose = (client: string | null): void => {
    const group = findClientGroup(clients.find((one) => one.id === client) ?? {});
    // The group decides, so that a later move takes the client along.
    if (group === undefined) onChange({}, { client });
    else onChange({ group }, { client: undefined });
  };
  return (
    <ClientSelect
      hint="Choosing a client also puts the monitor in that client’s group."
      value={isOpen ? data?.client : monitor.client}
      onValue={choose}
      fault={errorAt('/client')}
    />
  );
}
