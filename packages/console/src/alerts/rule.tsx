/** The routing tree as a form. Each input changes its own field, so nothing else in the tree changes. */
import { SelectorFields } from '../editor/selector-fields.tsx';
import { asList, fieldText, unlessEmpty } from '../model/fields.ts';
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
  type Choices,
  type WrittenProps,
} from '../parts/written-fields.tsx';
import { WEEKDAYS } from '../maintenance/recurrence.ts';
import { useRecipients } from '../recipients/recipients.ts';
import { ruleName } from './rule-name.ts';
import { Picker } from '../parts/picker.tsx';

/** The schema's limits. */
const MAX_DEPTH = 3;
const MAX_STEPS = 8;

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
}

export function RoutingFields(of: WrittenProps) {
  const props = { of, at: '', recipients: useRecipients() };
  return (
    <>
      <fieldset className="rule">
        <legend>{ruleName('')}</legend>
        <p className="muted">For alerts that match no rule. Rules inherit what they leave empty.</p>
        <Actions {...props} />
      </fieldset>
      <Rules {...props} />
    </>
  );
}

function Rules({ of, at, recipients }: RuleProps) {
  const rules = asList(of.written['routes']);
  const depth = at.split('/routes').length - 1;
  const button = (label: string, next: () => readonly unknown[]) => (
    <button type="button" onClick={() => of.onWrite({ routes: unlessEmpty(next()) })}>
      {label}
    </button>
  );
  return (
    <>
      {rules.map((_, i) => {
        const rule = { of: itemOf(of, 'routes', i), at: `${at}/routes/${i}`, recipients };
        return (
          <fieldset key={i} className="rule">
            <legend>{ruleName(rule.at)}</legend>
            <SelectorFields of={rule.of} at="/match" />
            <BoxesAt
              of={rule.of}
              at="/severity"
              label="Severity"
              options={SEVERITIES}
              whenEmpty="any"
            />
            <Actions {...rule} />
            <Rules {...rule} />
            <div className="actions rule-foot">
              <SwitchAt of={rule.of} at="/continue" label="Also try the next rules" usual={false} />
              {i > 0 && button('Move up', () => moved(rules, i, i - 1))}
              {i < rules.length - 1 && button('Move down', () => moved(rules, i, i + 1))}
              {button('Remove rule', () => rules.toSpliced(i, 1))}
            </div>
          </fieldset>
        );
      })}
      {depth < MAX_DEPTH && (
        <div className="actions">
          {button(depth === 0 ? 'Add rule' : 'Add nested rule', () => [...rules, {}])}
        </div>
      )}
    </>
  );
}

/** What a rule does with the alerts that match it. */
function Actions(props: RuleProps) {
  const { of, at, recipients } = props;
  const unset = (words: string): string => (at === '' ? words : 'inherited');
  return (
    <>
      <BoxesAt
        of={of}
        at="/notify"
        label="Notify"
        options={recipients}
        whenEmpty={unset('all channels')}
      />
      <Escalation {...props} />
      <div className="pair">
        <TextAt
          of={of}
          at="/remindEvery"
          label="Remind every"
          placeholder={unset('never')}
          hint="such as 4h; until it is acknowledged"
        />
        <TextAt
          of={of}
          at="/ackTimeout"
          label="Acknowledgement timeout"
          placeholder={unset('never')}
          hint="such as 4h; then it notifies again"
        />
      </div>
      <Fold
        of={of}
        title="Grouping and quiet hours"
        places={['/groupBy', '/groupWait', '/groupInterval', '/quietHours', '/sendExplained']}
      >
        <div className="pair">
          <Picker
            label="Group by"
            options={['monitor', 'group', 'severity'].map((one) => [one, one])}
            placeholder={unset('nothing')}
            hint="For a label, type labels.team"
            value={asList(of.written['groupBy']).map(fieldText)}
            onValue={(names) => of.onWrite({ groupBy: unlessEmpty(names) })}
            fault={of.errorAt('/groupBy')}
          />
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

function Escalation({ of, at, recipients }: RuleProps) {
  const steps = asList(of.written['escalate']);
  const write = (next: readonly unknown[]): void => of.onWrite({ escalate: unlessEmpty(next) });
  return (
    <>
      {steps.map((_, i) => {
        const step = itemOf(of, 'escalate', i);
        return (
          <div key={i} className="escalation" role="group" aria-label={`Escalation ${i + 1}`}>
            <TextAt of={step} at="/after" label="Unacknowledged for" placeholder="10m" required />
            <BoxesAt
              of={step}
              at="/notify"
              label="Escalate to"
              options={recipients}
              whenEmpty="choose at least one"
            />
            <button
              type="button"
              aria-label={`Remove escalation ${i + 1}`}
              onClick={() => write(steps.toSpliced(i, 1))}
            >
              Remove
            </button>
          </div>
        );
      })}
      {at === '' && steps.length > 0 && of.written['notify'] === undefined && (
        <p className="warn">
          All channels are notified at once. To escalate to one later, select the first ones under
          “Notify”.
        </p>
      )}
      {steps.length < MAX_STEPS && (
        <div className="actions">
          <button
            type="button"
            onClick={() => write([...steps, { after: `${10 * (steps.length + 1)}m` }])}
          >
            Add escalation
          </button>
          {at !== '' && steps.length === 0 && <span className="muted">inherited</span>}
        </div>
      )}
    </>
  );
}

const NIGHT = { from: '22:00', to: '07:00', timezone: OWN_ZONE, minSeverity: 'critical' };
const DAYS: Choices = WEEKDAYS.map((day) => [day.slice(0, 3).toLowerCase(), day.slice(0, 3)]);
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
            <TextAt of={of} at="/quietHours/timezone" label="Time zone" required />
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
