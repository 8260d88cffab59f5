/** A routing rule in words: which alerts it takes, and who gets them when. */
import { escalationIdOf, type OnCallWindow } from '@trustmonitor/protocol';
import { useNamesOf } from '../api/monitor-lookup.ts';
import { asFields, asList, fieldText, valueAt, type Fields } from '../model/fields.ts';
import { describeHours } from '../parts/weekly-hours.tsx';
import type { Choices } from '../parts/written-fields.tsx';
import { recipientName } from '../recipients/recipients.ts';
import { ruleName } from './rule-name.ts';

interface Props {
  readonly rule: Fields;
  /** Its JSON pointer; empty for the root. */
  readonly at: string;
  readonly recipients: Choices;
  /** That of the nearest rule above it that has one. */
  readonly zone?: string;
}

function describeMatch({ rule, at }: Props, nameOf: (monitor: string) => string): string {
  if (at === '') return rule['routes'] === undefined ? 'All alerts' : 'All other alerts';
  if (escalationIdOf(rule) !== null) return 'Monitors that choose this escalation';
  const listAt = (pointer: string) => asList(valueAt(rule, pointer)).map(fieldText);
  const labels = Object.entries(asFields(valueAt(rule, '/match/labels')));
  const matches = [
    listAt('/match/monitors').map(nameOf),
    listAt('/match/groups'),
    ...labels.map(([name, value]) => [`${name}=${fieldText(value)}`]),
    listAt('/severity'),
  ];
  return matches.flatMap((some) => some.join(' or ') || []).join(', ') || 'All alerts';
}

export function RuleSummary(props: Props) {
  const { rule, at, recipients } = props;
  const nameOf = useNamesOf(asList(valueAt(rule, '/match/monitors')).map(fieldText));
  const text = (pointer: string) => fieldText(valueAt(rule, pointer));
  const zone = text('/timezone') || (props.zone ?? '');
  const name = (ids: unknown) =>
    asList(ids)
      .map((id) => recipientName(recipients, fieldText(id)))
      .join(', ') || 'nobody';
  const unset = at === '' ? 'all shared channels' : 'inherited recipients';
  const notes = [
    'hours' in rule &&
      `only ${describeHours(asList(rule['hours']) as OnCallWindow[])} ${zone}`.trim(),
    ...asList(rule['escalate'])
      .map(asFields)
      .map(({ after, notify }) => `after ${fieldText(after)}: ${name(notify)}`),
    'remindEvery' in rule && `reminds every ${text('/remindEvery')}`,
    'quietHours' in rule && `quiet from ${text('/quietHours/from')} to ${text('/quietHours/to')}`,
    rule['continue'] === true && 'also tries the next rules',
  ].filter((note) => note !== false);
  const below = asList(rule['routes']).map((one, i) => (
    <RuleSummary
      key={i}
      rule={asFields(one)}
      at={`${at}/routes/${i}`}
      recipients={recipients}
      zone={zone}
    />
  ));
  return (
    <>
      {at === '' && below}
      <div className="rule-summary">
        <p>
          <span className="tag">{ruleName(at, rule)}</span> {describeMatch(props, nameOf)} →{' '}
          <b>{rule['notify'] === undefined ? unset : name(rule['notify'])}</b>
        </p>
        {notes.length > 0 && <p className="muted">{notes.join(' · ')}</p>}
        {at !== '' && below}
      </div>
    </>
  );
}
