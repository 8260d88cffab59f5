/** Picks monitors by name. */
import type { MonitorUptime } from '@trustmonitor/protocol';
import { useState, type ComponentProps } from 'react';
import {
  joinMonitors,
  useFirstMonitors,
  useFound,
  useNamedMonitors,
} from '../api/monitor-lookup.ts';
import { Picker } from './picker.tsx';
import { useSettled } from './settled.ts';

/** Its `options` come before the monitors. */
interface Props extends Omit<ComponentProps<typeof Picker>, 'onText'> {
  readonly isOffered?: (monitor: MonitorUptime) => boolean;
}

/** The monitors that a picker with this `value` knows, and its `onText`. */
export function usePickedMonitors(value: readonly string[]) {
  const [text, onText] = useState('');
  const sought = useSettled(text);
  const { monitors, hasMore } = useFirstMonitors();
  const found = useFound(hasMore ? sought : '') ?? [];
  const picked = useNamedMonitors(hasMore ? value.filter((one) => one !== text.trim()) : []);
  return { known: joinMonitors(found, picked, monitors), onText };
}

export function MonitorPicker({ isOffered, options = [], ...props }: Props) {
  const { known, onText } = usePickedMonitors(props.value);
  const offered = known
    .filter((one) => isOffered?.(one) ?? true)
    .map(({ monitor, name }) => [monitor, name] as const);
  return <Picker {...props} options={[...options, ...offered]} onText={onText} />;
}
