/** The button that opens the silence panel, which loads lazily. */
import type { SilenceResource } from '@trustmonitor/protocol';
import { useRef, useState, type ReactNode } from 'react';
import type { Subject } from '../api/actions.ts';
import { silenceOf, useOpenSilences } from '../api/overview.ts';
import { clockOf } from '../model/words.ts';
import { Icon } from './icon.tsx';
import { lazyPart } from './lazy.tsx';

const SilencePanel = lazyPart(async () => (await import('./silence-panel.tsx')).SilencePanel);

interface SilenceProps {
  readonly subject: Subject;
  /** The active silence, if any. */
  readonly silence?: SilenceResource | null;
  /** Its ongoing incident, which can be silenced until it is fixed. */
  readonly incident?: string | null;
  readonly onChange: () => void;
  /** Replaces the bell icon. */
  readonly children?: ReactNode;
  readonly className?: string;
}

export function SilenceButton(props: SilenceProps) {
  const {
    subject,
    silence = null,
    incident = null,
    onChange,
    children,
    className = 'bell',
  } = props;
  const [isOpen, setOpen] = useState(false);
  const button = useRef<HTMLButtonElement>(null);
  const words =
    silence === null
      ? `Silence ${subject.words}`
      : `${subject.words}: silenced until ${clockOf(new Date(silence.until))}`;
  return (
    <>
      <button
        ref={button}
        type="button"
        className={silence === null ? className : `${className} silenced`}
        title={children === undefined ? words : undefined}
        aria-label={children === undefined ? words : undefined}
        aria-haspopup="dialog"
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        {children ?? <Icon name={silence === null ? 'bell' : 'bellOff'} />}
      </button>
      {isOpen && (
        <SilencePanel
          anchor={button.current}
          subject={subject}
          silence={silence}
          incident={incident}
          onChange={onChange}
          onClose={() => setOpen(false)}
        />
      )}
    </>
  );
}

interface MonitorProps extends Pick<SilenceProps, 'incident' | 'onChange'> {
  readonly monitor: Parameters<typeof silenceOf>[0];
}

/** The labelled button of a page header, which looks up the monitor's silence itself. */
export function SilenceMonitor({ monitor, incident = null, onChange }: MonitorProps) {
  const silences = useOpenSilences();
  const silence = silenceOf(monitor, silences.data ?? []);
  return (
    <SilenceButton
      className=""
      subject={{ monitors: [monitor.monitor], words: monitor.name }}
      silence={silence}
      incident={incident}
      onChange={() => {
        silences.reload();
        onChange();
      }}
    >
      <Icon name="bellOff" /> {silence === null ? 'Silence' : 'Silenced'}
    </SilenceButton>
  );
}
