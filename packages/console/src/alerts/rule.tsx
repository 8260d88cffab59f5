/** The routing tree as a form. Each input changes its own field, so nothing else in the tree changes. */
import { escalationIdOf, type OnCallWindow } from '@trustmonitor/protocol';
import { useState } from 'react';
import { WordingFields } from '../channels/wording-fields.tsx';
import { Link } from '../navigation.tsx';
import { RepeatFields, StepFields } from '../recipients/steps.tsx';
import { paths } from '../routes.ts';
import { SelectorFields } from '../monitor-editor/selector-fields.tsx';
import { useFirstMonitors } from '../api/monitor-lookup.ts';
import { ZoneSelect } from '../parts/zone-select.tsx';
import { asList, fieldText, valueAt, unlessEmpty } from '../model/fields.ts';
import { HoursFields } from '../parts/weekly-hours.tsx';
import { moved } from '../model/steps.ts';
import { OWN_ZONE } from '../recipients/times.ts';
import { Checkbox } from '../parts/field.tsx';
import {
  BoxesAt,
  Fold,
  SelectAt,
  SwitchAt,
  TextAt,
  itemOf,
  writeAt,
  type Choices,
  type WrittenProps,
} from '../parts/written-fields.tsx';
import { DAYS } from '../parts/weekdays.ts';
import { useRoutedRecipients } from '../recipients/recipients.ts';
import { ruleName } from './rule-name.ts';
import { RuleSummary } from './rule-summary.tsx';
import { Picker } from '../parts/picker.tsx';

/** The schema's limit. */
const MAX_DEPTH = 3;

const SEVERITIES: Choices = [
  ['critical', 'critical (down)'],
  ['error', 'error (partial)'],
  ['warning', 'warning'],
  ['info', 'info'],
];

interface RuleProps {
  readonly of: WrittenProps;
  /** Its JSON pointer; empty for the root. */
  readonly at: string;
  readonly recipients: Choices;
  /** That of the nearest rule above it that has one. */
  readonly zone?: string;
}

export function RoutingFields(of: WrittenProps) {
  const props = { of, at: '', recipients: useRoutedRecipients() };
  return (
    <>
      <fieldset className="rule">
        <legend>{ruleName('', of.written)}</legend>
        <p className="muted">
          For alerts that match no rule. Rules inherit what they leave empty. A rule replaces these
          recipients, so for a client, add a channel that gets only their monitors instead.
        </p>
        <Actions {...props} />
      </fieldset>
      <Rules {...props} />
      <Fold of={of} title="Wording for all channels" places={['/wording']}>
        <WordingFields
          value={of.written['wording']}
          onValue={(wording) => of.onWrite({ wording })}
          errorAt={of.errorAt}
        />
      </Fold>
    </>
  );
}

function Rules({ of, at, recipients, zone: above = '' }: RuleProps) {
  const zone = fieldText(of.written['timezone']) || above;
  const rules = asList(of.written['routes']);
  const depth = at.split('/routes').length - 1;
  const [opened, setOpened] = useState<number | null>(null);
  const button = (label: string, next: () => readonly unknown[], opens: number | null) => (
    <button
      type="button"
      onClick={() => {
        of.onWrite({ routes: unlessEmpty(next()) });
        setOpened(opens);
      }}
    >
      {label}
    </button>
  );
  return (
    <>
      {rules.map((_, i) => {
        const rule = { of: itemOf(of, 'routes', i), at: `${at}/routes/${i}`, recipients, zone };
        if (at === '' && escalationIdOf(rule.of.written) !== null)
          return <Named key={i} {...rule} />;
        if (i !== opened) return <Closed key={i} {...rule} onOpen={() => setOpened(i)} />;
        return (
          <fieldset key={i} className="rule">
            <legend>{ruleName(rule.at, rule.of.written)}</legend>
            <SelectorFields of={rule.of} at="/match" />
            <BoxesAt
              of={rule.of}
              at="/severity"
              label="Severity"
              options={SEVERITIES}
              whenEmpty="any"
            />
            <RuleHours {...rule} />
            <Actions {...rule} />
            <Rules {...rule} />
            <div className="actions rule-foot">
              <SwitchAt of={rule.of} at="/continue" label="Also try the next rules" usual={false} />
              {i > 0 && button('Move up', () => moved(rules, i, i - 1), i - 1)}
              {i < rules.length - 1 && button('Move down', () => moved(rules, i, i + 1), i + 1)}
              {button('Remove rule', () => rules.toSpliced(i, 1), null)}
            </div>
          </fieldset>
        );
      })}
      {depth < MAX_DEPTH && (
        <div className="actions">
          {button(depth === 0 ? 'Add rule' : 'Add nested rule', () => [...rules, {}], rules.length)}
        </div>
      )}
    </>
  );
}

function RuleHours({ of, zone = '' }: RuleProps) {
  const hours = asList(of.written['hours']) as OnCallWindow[];
  const own = fieldText(of.written['timezone']);
  const onHours = (next: OnCallWindow[]): void => {
    const needsZone = next.length > 0 && own === '' && zone === '';
    const isUnused = next.length === 0 && of.written['routes'] === undefined;
    of.onWrite({
      hours: unlessEmpty(next),
      ...(needsZone && { timezone: OWN_ZONE }),
      ...(isUnused && { timezone: undefined }),
    });
  };
  return (
    <HoursFields hours={hours} onHours={onHours}>
      <p className="muted">
        Outside its hours, the next rule or the default applies. Hours that end at or before their
        start end on the next day.
      </p>
      {hours.length > 0 && (
        <ZoneSelect
          value={own || zone}
          onValue={(timezone) => of.onWrite({ timezone })}
          fault={of.errorAt('/timezone')}
        />
      )}
    </HoursFields>
  );
}

/** What a rule does with the alerts that match it. */
function Actions(props: RuleProps) {
  const { of, at, recipients } = props;
  const unset = (words: string): string => (at === '' ? words : 'inherited');
  return (
    <>
      <StepFields of={of} recipients={recipients} whenEmpty={unset('all shared channels')} />
      {at !== '' && asList(of.written['escalate']).length === 0 && (
        <div className="boxes">
          <Checkbox
            label="Inherit the later steps"
            checked={of.written['escalate'] === undefined}
            onCheck={(isOn) => of.onWrite({ escalate: isOn ? undefined : [] })}
          />
        </div>
      )}
      <RepeatFields of={of} whenUnset={at === '' ? 'Never' : 'Inherited'} />
      <Reminders {...props} />
      <Fold
        of={of}
        title="Grouping and quiet hours"
        places={['/groupBy', '/groupWait', '/groupInterval', '/quietHours', '/sendExplained']}
      >
        <div className="pair">
          <GroupBy {...props} />
          <TextAt
            of={of}
            at="/groupWait"
            label="Group wait"
            placeholder={unset('0s')}
            hint="before the first message"
          />
          <TextAt
            of={of}
            at="/groupInterval"
            label="Group interval"
            placeholder={unset('10s')}
            hint="between messages"
          />
        </div>
        <QuietHours {...props} />
        <SwitchAt
          of={of}
          at="/sendExplained"
          label="Also send alerts that an incident explains"
          usual={false}
        />
      </Fold>
    </>
  );
}

/** Most rules inherit them. */
function Reminders({ of, at }: RuleProps) {
  const unset = at === '' ? 'never' : 'inherited';
  const fields = (
    <div className="pair">
      <TextAt
        of={of}
        at="/remindEvery"
        label="Remind every"
        placeholder={unset}
        hint="such as 4h; until it is acknowledged"
      />
      <TextAt
        of={of}
        at="/ackTimeout"
        label="Acknowledgement timeout"
        placeholder={unset}
        hint="such as 4h; then it notifies again"
      />
    </div>
  );
  if (at === '') return fields;
  return (
    <Fold of={of} title="Reminders" places={['/remindEvery', '/ackTimeout']}>
      {fields}
    </Fold>
  );
}

function Closed({
  of,
  at,
  recipients,
  zone = '',
  onOpen,
}: RuleProps & { readonly onOpen: () => void }) {
  const fault = of.errorAt('');
  return (
    <fieldset className="rule">
      <legend>{ruleName(at, of.written)}</legend>
      <RuleSummary rule={of.written} at={at} recipients={recipients} zone={zone} />
      {fault !== null && <p className="hint faulty">{fault}</p>}
      <div className="actions">
        <button type="button" onClick={onOpen}>
          Edit rule
        </button>
      </div>
    </fieldset>
  );
}

function Named({ of, at }: RuleProps) {
  return (
    <p>
      The escalation <Link to={paths.onCall}>{ruleName(at, of.written)}</Link> takes the monitors
      that choose it.
    </p>
  );
}

function GroupBy({ of, at }: RuleProps) {
  const labels = new Set(useFirstMonitors().monitors.flatMap((one) => Object.keys(one.labels)));
  const options: Choices = [
    ...['monitor', 'group', 'severity'].map((one) => [one, one] as const),
    ...[...labels].map((name) => [`labels.${name}`, `label ${name}`] as const),
  ];
  return (
    <Picker
      label="Group by"
      options={options}
      value={asList(of.written['groupBy']).map(fieldText)}
      onValue={(keys) => of.onWrite({ groupBy: unlessEmpty(keys) })}
      placeholder={at === '' ? 'nothing' : 'inherited'}
      fault={of.errorAt('/groupBy')}
    />
  );
}

const NIGHT = { from: '22:00', to: '07:00', timezone: OWN_ZONE, minSeverity: 'critical' };
const STILL_SENT: Choices = [
  ['', 'nothing'],
  ['critical', 'critical alerts'],
  ['error', 'errors and worse'],
  ['warning', 'warnings and worse'],
];

function QuietHours({ of }: RuleProps) {
  const isOn = of.written['quietHours'] !== undefined;
  return (
    <>
      <div className="boxes">
        <Checkbox
          label="Quiet hours"
          checked={isOn}
          onCheck={(isChosen) => of.onWrite({ quietHours: isChosen ? NIGHT : undefined })}
        />
      </div>
      {isOn && (
        <>
          <div className="pair">
            <TextAt of={of} at="/quietHours/from" label="From" type="time" required />
            <TextAt of={of} at="/quietHours/to" label="To" type="time" required />
            <ZoneSelect
              value={fieldText(valueAt(of.written, '/quietHours/timezone'))}
              onValue={(zone) => writeAt(of, '/quietHours/timezone', zone)}
            />
            <SelectAt
              of={of}
              at="/quietHours/minSeverity"
              label="Still send"
              options={STILL_SENT}
            />
          </div>
          <BoxesAt
            of={of}
            at="/quietHours/days"
            label="Starting on"
            options={DAYS}
            whenEmpty="every day"
          />
        </>
      )}
    </>
  );
}
