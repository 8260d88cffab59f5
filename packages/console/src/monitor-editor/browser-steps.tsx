/** The steps of a browser check, and the browser's settings. */
import { ARIA_ROLES, BROWSER_ACTIONS, type BrowserAction } from '@trustmonitor/protocol';
import {
  ACTION_LABELS,
  NEW_BROWSER_STEP,
  WAY_LABELS,
  chosenAction,
  chosenWay,
  waysFor,
  isElementWay,
  withAction,
  withWay,
  type Way,
} from '../model/browser-steps.ts';
import {
  asList,
  unlessEmpty,
  asFields,
  fieldText,
  withFields,
  type Fields,
} from '../model/fields.ts';
import { Checkbox, Field, Select } from '../parts/field.tsx';
import { writeAt, Fold, SwitchAt, TextAt, type WrittenProps } from '../parts/written-fields.tsx';
import { StepList, type StepProps } from './step-list.tsx';
import { Picker } from '../parts/picker.tsx';

const SCREENSHOTS = [
  ['private', 'Your team only'],
  ['public', 'Also readers of shared evidence'],
  ['off', 'Take none'],
] as const;

const DEVICES = [
  ['desktop', 'Desktop'],
  ['phone', 'Phone'],
] as const;

export function BrowserEditor(props: WrittenProps) {
  const browser = asFields(props.written['browser']);
  return (
    <>
      <StepList
        {...props}
        hint="They follow the opening of the URL, and wait for their elements. To verify a failure, other regions repeat them all: use a test account."
        minSteps={0}
        newStep={() => NEW_BROWSER_STEP}
        fields={StepFields}
      />
      <Fold title="Browser options" places={['/browser/device', '/browser/block']} of={props}>
        <Select<string>
          label="Device"
          value={fieldText(browser['device']) || 'desktop'}
          options={DEVICES}
          // A stored monitor names its viewport, which would outweigh the device's.
          onValue={(device) =>
            props.onWrite({ browser: withFields(browser, { device, viewport: undefined }) })
          }
        />
        <Picker
          value={asList(browser['block']).map(fieldText)}
          onValue={(hosts) => writeAt(props, '/browser/block', unlessEmpty(hosts))}
          fault={props.errorAt('/browser/block')}
          label="Blocked third parties"
          placeholder="ads.example, cdn.example/tags/*"
        />
      </Fold>
      <Select<string>
        label="Screenshots of failures"
        value={fieldText(browser['screenshot']) || 'private'}
        options={SCREENSHOTS}
        onValue={(screenshot) => props.onWrite({ browser: withFields(browser, { screenshot }) })}
      />
    </>
  );
}

function StepFields({ step, number, onReplace, errorAt }: StepProps) {
  const action = chosenAction(step);
  const set = (value: unknown): void => onReplace({ ...step, [action]: value });
  const fields = asFields(step[action]);
  return (
    <>
      <div className="pair">
        <Select<BrowserAction>
          label={`Step ${number}`}
          value={action}
          options={BROWSER_ACTIONS.map((one) => [one, ACTION_LABELS[one]] as const)}
          onValue={(next) => onReplace(withAction(step, next))}
          fault={errorAt('')}
        />
        {action === 'open' ? (
          <Field label="Page URL" value={fieldText(step['open'])} onValue={set} required />
        ) : (
          <Select<Way>
            label="Find by"
            value={chosenWay(action, fields)}
            options={waysFor(action).map((way) => [way, WAY_LABELS[way]] as const)}
            onValue={(way) => onReplace(withWay(step, way))}
          />
        )}
      </div>
      {action !== 'open' && (
        <ActionFields
          action={action}
          fields={fields}
          onChange={(changes) => set(withFields(fields, changes))}
        />
      )}
      <StepOptions
        written={step}
        onWrite={(changes) => onReplace(withFields(step, changes))}
        errorAt={errorAt}
      />
    </>
  );
}

function StepOptions(step: WrittenProps) {
  const action = chosenAction(step.written);
  const hasElement =
    action !== 'open' && isElementWay(chosenWay(action, asFields(step.written[action])));
  const frame = `/${action}/frame`;
  return (
    <Fold
      title="Step options"
      places={['/wait', '/timeout', '/optional', '/popup', frame]}
      of={step}
    >
      <div className="pair">
        <TextAt of={step} at="/wait" label="Wait before the step" hint="Such as 2s." />
        <TextAt of={step} at="/timeout" label="Step timeout" hint="Such as 20s." />
      </div>
      {hasElement && (
        <>
          <TextAt
            of={step}
            at={frame}
            label="Frame"
            hint="The iframe’s CSS selector, or #pay >> #card for one within another."
          />
          <SwitchAt
            of={step}
            at="/optional"
            label="Skip if the element does not appear"
            usual={false}
          />
        </>
      )}
      <SwitchAt of={step} at="/popup" label="In the newest pop-up or tab" usual={false} />
    </Fold>
  );
}

interface ActionProps {
  readonly action: BrowserAction;
  readonly fields: Fields;
  readonly onChange: (changes: Fields) => void;
}

function ActionFields({ action, fields, onChange }: ActionProps) {
  const way = chosenWay(action, fields);
  const required = (name: string, label: string) => (
    <Field
      label={label}
      value={fieldText(fields[name])}
      onValue={(text) => onChange({ [name]: text })}
      required
    />
  );
  const isOfPage = way === 'url' || way === 'title';
  return (
    <div className="pair">
      {way === 'role' && <RoleFields fields={fields} onChange={onChange} />}
      {way !== 'role' &&
        way !== 'focus' &&
        required(way, WAY_LABELS[way] + (isOfPage && fields['exact'] !== true ? ' contains' : ''))}
      {action === 'select' && required('option', 'Option')}
      {action === 'press' && required('key', 'Key')}
      {action === 'fill' && <FilledValue fields={fields} onChange={onChange} />}
      {action === 'expect' && !isOfPage && (
        <Checkbox
          label="Must not be shown"
          checked={fields['visible'] === false}
          onCheck={(isHidden) => onChange({ visible: isHidden ? false : undefined })}
        />
      )}
    </div>
  );
}

function RoleFields({ fields, onChange }: Omit<ActionProps, 'action'>) {
  return (
    <>
      <Select<string>
        label="Role"
        value={fieldText(fields['role'])}
        options={ARIA_ROLES.map((role) => [role, role] as const)}
        onValue={(role) => onChange({ role })}
      />
      <Field
        label="Accessible name"
        value={fieldText(fields['name'])}
        onValue={(name) => onChange({ name: name === '' ? undefined : name })}
      />
    </>
  );
}

function FilledValue({ fields, onChange }: Omit<ActionProps, 'action'>) {
  const value = fields['with'];
  const isSecret = typeof value === 'object';
  const isStored = 'secretRef' in asFields(value);
  const text = fieldText(isSecret ? asFields(value)['secret'] : value);
  const write = (next: string, asSecret: boolean): void =>
    onChange({ with: asSecret ? { secret: next } : next });
  return (
    <>
      <Field
        label="Value"
        type={isSecret ? 'password' : 'text'}
        autoComplete="off"
        value={text}
        placeholder={isStored ? '(stored)' : ''}
        onValue={(next) => write(next, isSecret)}
      />
      <Checkbox label="Secret" checked={isSecret} onCheck={(isOn) => write(text, isOn)} />
    </>
  );
}
