/** Offers a retention that lets a customer audit a whole month, with its cost. */
import { route } from '@trustmonitor/client';
import { useResource } from '../api/resource.ts';
import { bytes } from '../model/words.ts';
import { ErrorMessage } from '../parts/basics.tsx';
import { Checkbox } from '../parts/field.tsx';

interface Props {
  readonly monitor: string;
  readonly value: boolean;
  readonly onValue: (value: boolean) => void;
}

export function KeepResults({ monitor, value, onValue }: Props) {
  const { data, error } = useResource(route('/v1/monitors/{id}/sla/retention', { id: monitor }));
  if (!data) return <ErrorMessage error={error} />;
  const { defaultDays, keptDays, extraBytes } = data;
  if (defaultDays === keptDays)
    return (
      <p className="muted">
        Results are kept for {keptDays} days, so a whole month can be audited.
      </p>
    );
  return (
    <div className="field">
      <Checkbox label={`Keep results for ${keptDays} days`} checked={value} onCheck={onValue} />
      <p className="hint">
        Your customer can then audit a whole month, instead of the last {defaultDays} days. This
        applies to all monitors, and takes about {bytes(extraBytes)} more disk space.
      </p>
    </div>
  );
}
