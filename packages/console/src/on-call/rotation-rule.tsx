/** The part of the rotation form that adds the rotation to the default escalation, and to the rules that would skip it. */
import { EVERYBODY } from '@trustmonitor/protocol';
import { ruleName } from '../alerts/rule-name.ts';
import { getVersioned, putVersioned } from '../api/client.ts';
import { useAll, useRead } from '../api/resource.ts';
import { LoadState } from '../parts/basics.tsx';
import { Checkbox, Field, Select } from '../parts/field.tsx';
import { usePeople } from '../recipients/overrides.tsx';
import { rotationChoices, useRoutedRecipients } from '../recipients/recipients.ts';
import { StepList } from '../recipients/steps.tsx';
import { fixSkipping, NEXT, withRotation, type Rule } from './routing-rule.ts';

interface RuleProps {
  /** Of the rotation. */
  readonly id: string;
  readonly name: string;
  readonly rule: Rule;
  readonly onRule: (rule: Rule) => void;
}

function DefaultSteps({ id, name, rule }: RuleProps) {
  const read = useRead('routing for its steps', readRouting, { isCached: false });
  const recipients = [...rotationChoices({ id, name }), ...useRoutedRecipients()];
  if (read.data === null) return <LoadState of={read} />;
  return (
    <div className="paged" role="group" aria-label="Who is paged">
      <p>The default escalation becomes:</p>
      <StepList
        rule={withRotation(read.data.spec, `rotation:${id}`, rule)}
        recipients={recipients}
      />
    </div>
  );
}

/** For a person who may not read the routing, there is nothing to offer. */
function SkippingRules({ id, rule, onRule }: RuleProps) {
  const { data } = useRead('routing for its rules', readRouting, { isCached: false });
  const { skipping = [] } = data === null ? {} : planRouting(data, `rotation:${id}`, rule);
  if (skipping.length === 0) return null;
  const names = skipping.map((one) => ruleName(one.pointer, one.rule)).join(', ');
  const isOne = skipping.length === 1;
  return (
    <div role="group" aria-label="Rules that skip it">
      <p className="duty-warning">
        <bdi>{names}</bdi> {isOne ? 'skips' : 'skip'} the person on call, and{' '}
        {isOne ? 'pages' : 'page'} only the later steps.
      </p>
      <div className="boxes">
        <Checkbox
          label={`Add the rotation to ${isOne ? 'this rule' : 'these rules'}`}
          checked={rule.fixesRules === true}
          onCheck={(fixesRules) => onRule({ ...rule, fixesRules })}
        />
      </div>
    </div>
  );
}

export function RuleFields(props: RuleProps) {
  const { rule, onRule } = props;
  const channels = useAll('/v1/channels', 500).data ?? [];
  const options = [
    [NEXT, 'The next person in this rotation'] as const,
    ...usePeople().map(([email, name]) => [`person:${email}`, name] as const),
    ...channels
      .filter(({ only }) => !only)
      .map(({ id, name = id }) => [id, `Channel ${name}`] as const),
    [EVERYBODY, 'Everybody'] as const,
    ['', 'Nobody'] as const,
  ];
  return (
    <>
      <div className="boxes">
        <Checkbox
          label="Add it to the default escalation"
          checked={rule.isOn}
          onCheck={(isOn) => onRule({ ...rule, isOn })}
        />
      </div>
      {rule.isOn && (
        <>
          <div className="form-grid">
            <Select<string>
              label="Unless acknowledged, escalate to"
              options={options}
              value={rule.to}
              onValue={(to) => onRule({ ...rule, to })}
            />
            {rule.to !== '' && (
              <Field
                label="After (minutes)"
                type="number"
                min={1}
                max={10_080}
                required
                value={rule.minutes}
                onValue={(minutes) => onRule({ ...rule, minutes })}
              />
            )}
          </div>
          <DefaultSteps {...props} />
        </>
      )}
      <SkippingRules {...props} />
    </>
  );
}

async function readRouting() {
  const { value, etag } = await getVersioned('/v1/routing');
  return { spec: value.spec, etag };
}

type Read = Awaited<ReturnType<typeof readRouting>>;

function planRouting(read: Read, rotation: string, rule: Rule) {
  const added = rule.isOn ? withRotation(read.spec, rotation, rule) : read.spec;
  const { skipping, fixed } = fixSkipping(added, rotation);
  return { skipping, spec: rule.fixesRules === true && skipping.length > 0 ? fixed : added };
}

export async function routeTo(rotation: string, rule: Rule): Promise<void> {
  if (!rule.isOn && rule.fixesRules !== true) return;
  const read = await readRouting();
  const { spec } = planRouting(read, rotation, rule);
  if (spec !== read.spec) await putVersioned('/v1/routing', spec, read.etag);
}
