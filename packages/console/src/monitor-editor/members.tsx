/** A composite's members, and how many of them must be down. */
import { asFields, asList, fieldText, unlessEmpty } from '../model/fields.ts';
import { Checkbox, Select } from '../parts/field.tsx';
import { MonitorPicker } from '../parts/monitor-picker.tsx';
import { SelectorPicker } from '../parts/selector-picker.tsx';
import { withCurrent, type WrittenProps } from '../parts/written-fields.tsx';

const PERCENTAGES = ['25%', '50%', '75%'];
/** For a selector, whose number of members changes. */
const MOST_OFFERED = 10;

export function MemberFields({ written, onWrite, errorAt }: WrittenProps) {
  const { members = [], downWhen = 'all' } = written;
  const isSelector = !Array.isArray(members);
  const ids = asList(members).map(fieldText);
  const most = isSelector ? MOST_OFFERED : ids.length - 1;
  const counts = Array.from({ length: Math.max(0, most - 1) }, (_, i) => String(i + 2));
  const thresholds = [
    ['all', 'all members are down'] as const,
    ['any', 'any member is down'] as const,
    ...[...counts, ...PERCENTAGES].map((one) => [one, `at least ${one} are down`] as const),
  ];
  return (
    <>
      {isSelector ? (
        <SelectorPicker
          value={asFields(members)}
          onValue={(selector) => onWrite({ members: selector })}
        />
      ) : (
        <MonitorPicker
          label="Members"
          placeholder="choose monitors"
          isOffered={({ monitor, type }) => type !== 'composite' && monitor !== written['id']}
          value={ids}
          onValue={(chosen) => onWrite({ members: unlessEmpty(chosen) })}
          fault={errorAt('/members')}
        />
      )}
      <div className="boxes">
        <Checkbox
          label="Choose members by group or label"
          checked={isSelector}
          onCheck={(isOn) => onWrite({ members: isOn ? {} : undefined })}
        />
      </div>
      <Select
        label="Down when"
        value={fieldText(downWhen)}
        options={withCurrent(thresholds, fieldText(downWhen))}
        onValue={(value) =>
          onWrite({ downWhen: value === 'all' ? undefined : Number(value) || value })
        }
        fault={errorAt('/downWhen')}
      />
      <p className="muted">
        Until then, a failed member only warns, unless it has its own recipients.
      </p>
    </>
  );
}
