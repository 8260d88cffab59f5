/** The monitor form. Less common options are collapsed; the rest is available as YAML. */
import {
  ONE_OFF_KINDS,
  KINDS,
  hasUrl,
  isHeartbeat,
  isJourney,
  isPlugin,
  keepsObjects,
  ofKind,
  defaultPort,
  type Draft,
} from '../model/draft.ts';
import { Field, Select, TextArea } from '../parts/field.tsx';
import { ChannelBoxes } from './editor-channels.tsx';
import { HttpOptions, type WrittenProps } from './editor-http.tsx';
import { StepsEditor } from './editor-steps.tsx';

const MODES = [
  ['rotate', 'one region at a time, all on failure'],
  ['all', 'all regions, every time'],
] as const;

interface FormProps extends WrittenProps {
  readonly draft: Draft;
  readonly onChange: (changes: Partial<Draft>) => void;
}

const setterOf = (onChange: FormProps['onChange']) => (name: keyof Draft) => (value: string) =>
  onChange({ [name]: value });

export function EditorForm(props: FormProps) {
  const { draft, written, onChange, onWrite, errorAt } = props;
  const set = setterOf(onChange);
  const { type } = draft;
  /** Defaults the name to the URL's host. */
  const suggestName = (): void => {
    if (draft.name.trim() !== '' || !hasUrl(type) || !URL.canParse(draft.target)) return;
    onChange({ name: new URL(draft.target).host });
  };
  return (
    <div className="editor-form">
      <TypeTiles {...{ draft, onChange }} />
      <div onBlur={suggestName}>
        <TargetFields {...{ draft, onChange, errorAt }} />
      </div>
      <Field
        label="Name"
        value={draft.name}
        onText={set('name')}
        required
        maxLength={200}
        fault={errorAt('/name') ?? errorAt('/id')}
      />
      {isHeartbeat(type) ? (
        <HeartbeatFields {...{ draft, onChange, errorAt }} />
      ) : (
        <Interval {...{ draft, onChange, errorAt }} />
      )}
      <ChannelBoxes written={written} onWrite={onWrite} />
      {isJourney(type) && <StepsEditor {...{ written, onWrite, errorAt }} />}
      {type === 'http' && <HttpOptions {...{ written, onWrite, errorAt }} />}
      {!isHeartbeat(type) && <VotingFields {...props} />}
      <Grouping {...{ draft, onChange, errorAt }} />
    </div>
  );
}

function TypeTiles({ draft, onChange }: PartProps) {
  return (
    <fieldset className="types">
      <legend>Type</legend>
      <div className="tiles">
        {KINDS.map(([kind, title, hint]) => (
          <label key={kind} className="tile">
            <input
              type="radio"
              name="type"
              checked={kind === draft.type}
              onChange={() => onChange(ofKind(draft, kind))}
              aria-label={title}
            />
            <b>{title}</b>
            <span>{hint}</span>
          </label>
        ))}
      </div>
    </fieldset>
  );
}

type PartProps = Pick<FormProps, 'draft' | 'onChange'> & Partial<Pick<FormProps, 'errorAt'>>;

const noFault = (): null => null;

const INTERVALS = [
  ['10s', '10 seconds'],
  ['30s', '30 seconds'],
  ['1m', '1 minute'],
  ['2m', '2 minutes'],
  ['5m', '5 minutes'],
  ['10m', '10 minutes'],
  ['30m', '30 minutes'],
  ['1h', '1 hour'],
] as const;

const PERIODS = [
  ['5m', '5 minutes'],
  ['15m', '15 minutes'],
  ['1h', '1 hour'],
  ['6h', '6 hours'],
  ['1d', '1 day'],
  ['7d', '1 week'],
] as const;

type Choices = readonly (readonly [value: string, words: string])[];

/** A menu's choices, plus the current value. */
const withCurrent = (choices: Choices, value: string): Choices =>
  value === '' || choices.some(([one]) => one === value) ? choices : [...choices, [value, value]];

function Interval({ draft, onChange, errorAt = noFault }: PartProps) {
  return (
    <div className="pair">
      <Select<string>
        label="Check interval"
        value={draft.interval}
        options={withCurrent(INTERVALS, draft.interval)}
        onChoose={(interval) => onChange({ interval })}
        fault={errorAt('/interval')}
      />
      <Field
        label="Timeout"
        value={draft.timeout}
        onText={(timeout) => onChange({ timeout })}
        hint="such as 10s"
        fault={errorAt('/timeout')}
      />
    </div>
  );
}

function HeartbeatFields({ draft, onChange, errorAt = noFault }: PartProps) {
  return (
    <div className="pair">
      <Select<string>
        label="Expected every"
        value={draft.period}
        options={withCurrent([['', 'choose'], ...PERIODS], draft.period)}
        onChoose={(period) => onChange({ period })}
        required
        fault={errorAt('/heartbeat/period')}
      />
      <Field
        label="Grace period"
        value={draft.grace}
        onText={(grace) => onChange({ grace })}
        placeholder="a tenth of the period"
        hint="how late a ping may be, such as 10m"
        fault={errorAt('/heartbeat/grace')}
      />
    </div>
  );
}

function VotingFields({ draft, written, onChange, errorAt }: FormProps) {
  const set = setterOf(onChange);
  return (
    <details>
      <summary>Assertions and regions</summary>
      {keepsObjects(written) ? (
        <p className="muted">These assertions can only be edited as YAML.</p>
      ) : (
        <Assertions {...{ draft, onChange, errorAt }} rows={3} />
      )}
      <Select<string>
        label="Check from"
        value={draft.mode}
        options={MODES}
        onChoose={set('mode')}
      />
      <div className="pair">
        <Field
          label="Regions that must agree"
          value={draft.quorum}
          onText={set('quorum')}
          hint="majority, 2/3, 60%, all, any or a number"
          fault={errorAt('/quorum')}
        />
        <Regions {...{ draft, onChange, errorAt }} />
      </div>
    </details>
  );
}

function Grouping({ draft, onChange, errorAt = noFault }: PartProps) {
  const set = setterOf(onChange);
  return (
    <div className="pair">
      <Field label="Group" value={draft.group} onText={set('group')} fault={errorAt('/group')} />
      <Field
        label="Uptime target (SLO), %"
        value={draft.slo}
        onText={set('slo')}
        placeholder="none"
        hint="such as 99.9, over 30 days"
        fault={errorAt('/slo')}
      />
    </div>
  );
}

export function Regions({ draft, onChange, errorAt = noFault }: PartProps) {
  return (
    <Field
      label="Regions"
      value={draft.regions}
      onText={(regions) => onChange({ regions })}
      placeholder="all regions"
      hint="comma-separated; * allowed"
      fault={errorAt('/regions')}
    />
  );
}

interface AssertionsProps extends PartProps {
  readonly rows: number;
}

export function Assertions({ draft, onChange, rows, errorAt = noFault }: AssertionsProps) {
  return (
    <TextArea
      label="Assertions (one per line)"
      value={draft.assertions}
      onText={(assertions) => onChange({ assertions })}
      rows={rows}
      fault={errorAt('/assertions')}
      hint={
        <>
          such as <code>status == 200</code>, <code>latency &lt; 800ms</code>,{' '}
          <code>body contains "ok"</code>
        </>
      }
    />
  );
}

/** The target, with a menu for its type. */
export function Target({ draft, onChange }: PartProps) {
  return (
    <>
      <Select<string>
        label="Type"
        value={draft.type}
        options={ONE_OFF_KINDS.map(([kind, words]) => [kind, words] as const)}
        onChoose={(kind) => onChange(ofKind(draft, kind))}
      />
      <TargetFields {...{ draft, onChange }} />
    </>
  );
}

function TargetFields({ draft, onChange, errorAt = noFault }: PartProps) {
  const { type } = draft;
  const port = defaultPort(type);
  const set = setterOf(onChange);
  return (
    <>
      {!isHeartbeat(type) && !isJourney(type) && (
        <Field
          label={hasUrl(type) ? 'URL' : isPlugin(type) ? 'Plugin' : 'Host'}
          name={hasUrl(type) ? 'url' : isPlugin(type) ? 'plugin' : 'host'}
          value={draft.target}
          onText={set('target')}
          required
          fault={errorAt('/url') ?? errorAt('/host') ?? errorAt('/plugin')}
        />
      )}
      {isPlugin(type) && (
        <TextArea
          label="Arguments (one per line)"
          value={draft.arguments}
          onText={set('arguments')}
          rows={3}
          fault={errorAt('/arguments')}
          hint={
            <>
              such as <code>host: db.example</code>
            </>
          }
        />
      )}
      {port !== undefined && (
        <Field
          label="Port"
          value={draft.port}
          onText={set('port')}
          inputMode="numeric"
          pattern="[0-9]*"
          required={port === null}
          placeholder={port ?? ''}
          fault={errorAt('/port')}
        />
      )}
    </>
  );
}
