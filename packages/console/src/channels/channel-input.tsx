/** The input for one field of a channel. */
import { useAll } from '../api/resource.ts';
import { asList, fieldText, unlessEmpty } from '../model/fields.ts';
import { BodyField } from '../parts/body-field.tsx';
import { Pairs } from '../parts/entries.tsx';
import { Checkbox, Field, Select, TextArea } from '../parts/field.tsx';
import { Picker } from '../parts/picker.tsx';
import { ZoneSelect } from '../parts/zone-select.tsx';
import type { ChannelField } from './channels.ts';
import { VARIABLES, templateFields, templateOf } from './template-body.ts';

interface InputProps {
  readonly field: ChannelField;
  readonly value: unknown;
  readonly onValue: (value: unknown) => void;
  readonly fault: string | null;
  readonly isStored: boolean;
  readonly isForgotten: boolean;
  readonly onToggleForgotten: () => void;
}

function textProps({
  field: { label, hint, isRequired, isBasic },
  value,
  onValue,
  fault,
}: InputProps) {
  return {
    label: isBasic && !isRequired ? `${label} (optional)` : label,
    hint,
    required: isRequired,
    value: fieldText(value),
    onValue,
    fault,
  };
}

const listProps = (props: InputProps) => ({
  ...textProps(props),
  value: asList(props.value).map(fieldText),
  onValue: (list: string[]) => props.onValue(unlessEmpty(list)),
});

export function ChannelInput(props: InputProps) {
  const { name, shape, options } = props.field;
  const text = textProps(props);
  const { value, onValue, fault } = text;
  switch (shape) {
    case 'secret':
    case 'secrets':
      return <SecretInput {...props} />;
    case 'choice':
      return <Select<string> {...text} options={options} />;
    case 'list':
      return <Picker {...listProps(props)} />;
    case 'agents':
      return <AgentPicker {...props} />;
    case 'pairs':
      return <Pairs {...text} value={props.value} />;
    case 'zone':
      return <ZoneSelect value={value} onValue={onValue} fault={fault} />;
    case 'long':
      return <TextArea {...text} />;
    case 'template':
      return (
        <BodyField
          fields={templateFields(value)}
          onFields={(fields) => onValue(templateOf(fields))}
          kinds={VARIABLES}
          fault={fault}
        >
          <TextArea {...text} label="Template" rows={6} fault={null} />
        </BodyField>
      );
    // The form shows these itself, because they depend on other fields.
    case 'monitors':
    case 'wording':
      return null;
    case 'flag':
      return (
        <div>
          <Checkbox
            label={props.field.label}
            checked={props.value === true}
            onCheck={(isOn) => props.onValue(isOn || '')}
          />
          <p className="muted">{text.hint}</p>
        </div>
      );
    case 'number':
      return <Field {...text} type="number" />;
    case 'text':
      return (
        <Field {...text} {...(/url$/i.test(name) && { type: 'url', placeholder: 'https://' })} />
      );
  }
}

function AgentPicker(props: InputProps) {
  const agents = useAll('/v1/agents', 1_000).data ?? [];
  return (
    <Picker
      {...listProps(props)}
      options={agents.map(({ agent }) => [agent, agent])}
      placeholder="none"
    />
  );
}

/** Masked, and never shown after saving. */
function SecretInput(props: InputProps) {
  const { field, isStored, isForgotten, onToggleForgotten } = props;
  return (
    <div>
      <Field
        {...textProps(props)}
        type="password"
        autoComplete="new-password"
        required={field.isRequired && !isStored}
        disabled={isForgotten}
        placeholder={isStored && !isForgotten ? 'saved; type to replace' : ''}
      />
      {isStored && !field.isRequired && (
        <Checkbox label="Clear saved value" checked={isForgotten} onCheck={onToggleForgotten} />
      )}
    </div>
  );
}
