/** Adds a client, and renames one. */
import { route } from '@trustmonitor/client';
import type { ClientResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { reloadAll } from '../api/resource.ts';
import { isSelectableGroup } from '../model/selector.ts';
import { navigate } from '../navigation.tsx';
import { Dialog } from '../parts/dialog.tsx';
import { Field } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { paths } from '../routes.ts';

interface Closing {
  readonly onClose: () => void;
}

export function AddDialog({ onClose }: Closing) {
  const add = async (name: string): Promise<void> => {
    const selector = isSelectableGroup(name) && { selector: { groups: [name] } };
    const { id } = await write('POST', '/v1/clients', { name, ...selector });
    navigate(paths.client(id));
  };
  const hint = 'Monitors in a group of this name become the client’s, unless they have a client.';
  return <NameDialog action="Add client" hint={hint} initial="" save={add} onClose={onClose} />;
}

export function RenameDialog({ client, onClose }: Closing & { readonly client: ClientResource }) {
  const rename = async (name: string): Promise<void> => {
    // A patch of the name alone overwrites no other edit.
    await write(
      'PATCH',
      route('/v1/clients/{id}', { id: client.id }),
      { name },
      { 'if-match': '*' },
    );
    reloadAll();
    onClose();
  };
  return (
    <NameDialog
      action="Rename client"
      hint="Its monitors, their group and its status page stay as they are."
      initial={client.name}
      save={rename}
      onClose={onClose}
    />
  );
}

interface NameProps extends Closing {
  readonly action: string;
  readonly hint: string;
  readonly initial: string;
  readonly save: (name: string) => Promise<void>;
}

function NameDialog({ action, hint, initial, save, onClose }: NameProps) {
  const [name, setName] = useState(initial);
  return (
    <Dialog title={action} onClose={onClose}>
      <ActionForm className="editor-form" work={() => save(name.trim())}>
        <Field
          label="Name"
          hint={hint}
          required
          autoFocus
          maxLength={200}
          value={name}
          onValue={setName}
        />
        <div className="actions">
          <Submit>{action}</Submit>
          <Cancel onClick={onClose} />
        </div>
      </ActionForm>
    </Dialog>
  );
}
