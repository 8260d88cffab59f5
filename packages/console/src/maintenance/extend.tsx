/** Extends running maintenance, and says beforehand what the added time counts as. */
import { route } from '@trustmonitor/client';
import { warnOfCountedTime } from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { useNamesOf } from '../api/monitor-lookup.ts';
import { useRead } from '../api/resource.ts';
import { LoadState, Choice } from '../parts/basics.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { Moment } from '../parts/time.tsx';

const LENGTHS = [
  ['15m', '15 min'],
  ['30m', '30 min'],
  ['1h', '1 h'],
  ['2h', '2 h'],
  ['4h', '4 h'],
] as const;

interface Props {
  readonly id: string;
  readonly onClose: () => void;
}

export function ExtendMaintenance({ id, onClose }: Props) {
  const [by, setBy] = useState<string>('30m');
  const extend = (dryRun: boolean) =>
    write('POST', route('/v1/maintenance/{id}/extend', { id, dryRun }), { by });
  const preview = useRead(`extension ${id} ${by}`, () => extend(true), { isCached: false });
  const { endsAt, countsAsDowntime } = preview.data ?? {};
  const nameOf = useNamesOf(countsAsDowntime ?? []);
  return (
    <ActionForm className="note-form" work={() => extend(false).then(onClose)}>
      <Choice label="Time to add" value={by} options={LENGTHS} onValue={setBy} />
      <LoadState of={preview} />
      {endsAt !== undefined && (
        <p>
          It will end <Moment at={endsAt} />. Subscribers get one message.
        </p>
      )}
      {countsAsDowntime !== undefined && (
        <p className="warn">{warnOfCountedTime(countsAsDowntime.map(nameOf))}</p>
      )}
      <div className="actions">
        {endsAt !== undefined && <Submit>Extend maintenance</Submit>}
        <Cancel onClick={onClose} />
      </div>
    </ActionForm>
  );
}
