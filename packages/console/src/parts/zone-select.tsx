import { Select } from './field.tsx';

interface ZoneProps {
  /** Empty stands for UTC. */
  readonly value: string;
  readonly onValue: (zone: string) => void;
  readonly fault?: string | null;
}

/** The browser's list lacks UTC and the aliases that a stored zone may have. */
export function ZoneSelect({ value, ...rest }: ZoneProps) {
  const zones = new Set(['UTC', value || 'UTC', ...Intl.supportedValuesOf('timeZone')]);
  const options = [...zones].map((zone) => [zone, zone.replaceAll('_', ' ')] as const);
  return <Select<string> label="Time zone" value={value || 'UTC'} options={options} {...rest} />;
}
