/** The button that opens the silence panel, which loads lazily. */
import type { SilenceResource } from '@trustmonitor/protocol';
import { Suspense, lazy, useRef, useState, type ReactNode } from 'react';
import type { Subject } from '../api/actions.ts';
import { silenceOf } from '../api/overview.ts';
import { loadPart } from '../api/part.ts';
import { useAll } from '../api/resource.ts';
import { clockOf } from '../model/words.ts';
import { Icon } from './icon.tsx';

const SilencePanel = lazy(async () => ({
  default: (await loadPart(() => import('./silence-panel.tsx'))).SilencePanel,
}));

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
        <Suspense>
          <SilencePanel
            anchor={button.current}
            {...{ subject, silence, incident, onChange }}
            onClose={() => setOpen(false)}
          />
        </Suspense>
      )}
    </>
  );
}

interface MonitorProps extends Pick<SilenceProps, 'incident' | 'onChange'> {
  readonly monitor: Parameters<typeof silenceOf>[0];
}

/** The labelled button of a page header, which looks up the monitor's silence itself. */
export function SilenceMonitor({ monitor, incident = null, onChange }: MonitorProps) {
  const silences = useAll<SilenceResource>('/v1/silences?state=open', 500, { everyMs: 30_000 });
  const silence = silenceOf(
    monitor,
    silences.data?.filter(({ state }) => state === 'active') ?? [],
  );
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
