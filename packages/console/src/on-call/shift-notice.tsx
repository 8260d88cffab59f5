/** The user's choice to be notified when they go on call. */
import { useState } from 'react';
import { write } from '../api/client.ts';
import { useAction } from '../parts/act.tsx';
import { ErrorMessage } from '../parts/basics.tsx';
import { Checkbox } from '../parts/field.tsx';

export function ShiftNotice({
  isOn,
  onSaved,
}: {
  readonly isOn: boolean;
  readonly onSaved: () => void;
}) {
  const act = useAction();
  const [chosen, setChosen] = useState<boolean | null>(null);
  const save = async (notifyAtShiftStart: boolean): Promise<void> => {
    setChosen(notifyAtShiftStart);
    await write('PUT', '/v1/on-call/me/preferences', { notifyAtShiftStart });
    onSaved();
  };
  return (
    <div className="boxes">
      <Checkbox
        label="Notify me when my shift starts"
        checked={act.error === null ? (chosen ?? isOn) : isOn}
        onCheck={(wanted) => act.run(() => save(wanted))}
      />
      <ErrorMessage error={act.error} />
    </div>
  );
}
