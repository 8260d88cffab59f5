/** When a heartbeat's pings are due: after a period, or by a cron schedule. */
import { useId } from 'react';
import { Suggestions } from '../parts/entries.tsx';
import { Field, Select } from '../parts/field.tsx';
import { ZoneSelect } from '../parts/zone-select.tsx';
import { bind, type PartProps } from './bind.ts';

const SCHEDULES = [
  ['period', 'a fixed period'],
  ['cron', 'a cron expression'],
] as const;

const PERIODS = ['5m', '15m', '1h', '6h', '1d', '7d'];

export function HeartbeatFields(props: PartProps) {
  const list = useId();
  const isCron = props.draft.schedule === 'cron';
  return (
    <>
      <div className="pair">
        <Select label="Schedule" {...bind(props, 'schedule')} options={SCHEDULES} />
        {isCron ? (
          <Field
            label="Cron expression"
            {...bind(props, 'cron')}
            hint="as in the job’s crontab, such as 30 2 * * 1-5"
            required
          />
        ) : (
          <Field
            label="Expected every"
            {...bind(props, 'period')}
            list={list}
            hint="such as 90m, 12h or 30d"
            required
          />
        )}
      </div>
      <Suggestions id={list} values={PERIODS} />
      <div className="pair">
        <Field
          label="Grace period"
          {...bind(props, 'grace')}
          placeholder={isCron ? '5m' : 'a tenth of the period'}
          hint="how late a ping may be, such as 10m"
        />
        {isCron && <ZoneSelect {...bind(props, 'timezone')} />}
      </div>
    </>
  );
}
