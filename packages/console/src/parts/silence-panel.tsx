/** Selects the duration of a silence. */
import { route } from '@trustmonitor/client';
import { Popover, PopoverHeading, usePopoverStore } from '@ariakit/react';
import { HOUR_MS, type SilenceResource } from '@trustmonitor/protocol';
import { useState, type SubmitEvent } from 'react';
import { write } from '../api/client.ts';
import { endSilence, silence as silenceFor, type Subject } from '../api/actions.ts';
import { clockOf } from '../model/words.ts';
import { useAction } from './act.tsx';
import { ErrorMessage } from './basics.tsx';
import { Dependents } from './dependents.tsx';
import { showToast } from '../model/toast.ts';
import { serverNow } from '../model/server-time.ts';

interface PanelProps {
  readonly anchor: HTMLElement | null;
  readonly subject: Subject;
  readonly silence: SilenceResource | null;
  readonly incident: string | null;
  readonly onChange: () => void;
  readonly onClose: () => void;
}

const LENGTHS = [
  ['1 hour', HOUR_MS],
  ['4 hours', 4 * HOUR_MS],
  ['1 day', 24 * HOUR_MS],
] as const;

export function SilencePanel(props: PanelProps) {
  const { anchor, subject, silence, incident, onChange, onClose } = props;
  const popover = usePopoverStore({
    open: true,
    placement: 'bottom-end',
    setOpen: (isOpen) => {
      if (!isOpen) onClose();
    },
  });
  const act = useAction();
  const carryOut = (work: () => Promise<void>): void =>
    act.run(async () => {
      await work();
      onClose();
    });
  return (
    <Popover
      store={popover}
      className="panel silence-panel"
      getAnchorRect={() => anchor?.getBoundingClientRect() ?? null}
      finalFocus={anchor}
      gutter={6}
      portal
    >
      <PopoverHeading>Silence {subject.words}</PopoverHeading>
      {silence !== null && (
        <button type="button" onClick={() => carryOut(() => endSilence(silence, onChange))}>
          End silence <span>until {clockOf(new Date(silence.until))}</span>
        </button>
      )}
      {LENGTHS.map(([words, ms]) => {
        const until = new Date(serverNow() + ms);
        return (
          <button
            key={words}
            type="button"
            disabled={act.isBusy}
            onClick={() => carryOut(() => silenceFor(subject, until, onChange))}
          >
            {words} <span>until {clockOf(until)}</span>
          </button>
        );
      })}
      {incident !== null && (
        <button
          type="button"
          disabled={act.isBusy}
          onClick={() => carryOut(() => silenceUntilFixed(incident, subject, onChange))}
        >
          Until fixed <span>acknowledges the incident</span>
        </button>
      )}
      <UntilTime
        isBusy={act.isBusy}
        onValue={(until) => carryOut(() => silenceFor(subject, until, onChange))}
      />
      <Dependents match={{ ...subject.only, monitors: [...subject.monitors] }} />
      <ErrorMessage error={act.error} />
    </Popover>
  );
}

/** Acknowledging stops the alerts of this incident; the next incident notifies again. */
async function silenceUntilFixed(
  incident: string,
  { words }: Subject,
  onChange: () => void,
): Promise<void> {
  await write('POST', route('/v1/alerts/{id}/ack', { id: incident }), {
    note: 'Silenced until fixed',
    group: false,
  });
  onChange();
  showToast(`Silenced ${words} until it is fixed.`);
}

interface UntilProps {
  readonly isBusy: boolean;
  readonly onValue: (until: Date) => void;
}

function UntilTime({ isBusy, onValue }: UntilProps) {
  const [local, setLocal] = useState('');
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    onValue(new Date(local));
  };
  return (
    <form onSubmit={submit}>
      <label>
        Until
        <input
          type="datetime-local"
          required
          min={localNow()}
          value={local}
          onChange={(event) => setLocal(event.target.value)}
        />
      </label>
      <button type="submit" disabled={isBusy || local === ''}>
        Silence
      </button>
    </form>
  );
}

/** The current time as a `datetime-local` value. */
function localNow(): string {
  const now = new Date(serverNow());
  return new Date(now.getTime() - now.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}
