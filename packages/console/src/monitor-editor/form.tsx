/** The monitor form. Less common options are collapsed; the rest is available as YAML. */
import { parseDuration, usesField } from '@trustmonitor/protocol';
import { useId, useState } from 'react';
import { suggestedType } from '../model/address.ts';
import { keepsObjects, kindOf, type Draft } from '../model/draft.ts';
import { nameFor } from '../model/new-id.ts';
import { Field, Select, TextArea } from '../parts/field.tsx';
import { Fold, withCurrent, SelectAt } from '../parts/written-fields.tsx';
import { Answer, MustContain } from './answer.tsx';
import { bind, type FormProps, type PartProps } from './bind.ts';
import { BrowserEditor } from './browser-steps.tsx';
import { MeantSilent, MonitorNotify, Reminders } from './channels.tsx';
import { MonitorClient } from './client.tsx';
import { DependsOn } from './depends-on.tsx';
import { HeartbeatFields } from './heartbeat.tsx';
import { HttpOptions } from './http.tsx';
import {
  Confirmation,
  Setting,
  TlsSettings,
  TypeFields,
  WarningKinds,
  type KindProps,
} from './settings.tsx';
import { PageAfter } from './page-after.tsx';
import { StepsEditor } from './steps.tsx';
import { AddressField, TargetDetails, TypeChoice } from './target.tsx';
import { ValueFields } from './values.tsx';
import { VendorComponents, VendorSelect } from './vendor-select.tsx';
import { useFirstMonitors } from '../api/monitor-lookup.ts';
import { useRegions } from '../api/regions.ts';
import { Pairs, Suggestions } from '../parts/entries.tsx';
import { Picker } from '../parts/picker.tsx';
import { MemberFields } from './members.tsx';
import { regionWords } from '../model/region-name.ts';

const STEP_EDITORS = { requests: StepsEditor, actions: BrowserEditor };

const MODES = [
  ['rotate', 'one region at a time, all on failure'],
  ['all', 'all regions, every time'],
] as const;

interface EditorFormProps extends FormProps {
  /** Null for a new monitor. */
  readonly id: string | null;
  /** Nothing is entered yet, so it asks only for the address or a type. */
  readonly isBlank: boolean;
}

export function EditorForm({ id, isBlank, ...props }: EditorFormProps) {
  const isNew = id === null;
  const { draft, onChange, written } = props;
  const kind = kindOf(draft.type);
  // The type follows the address until it is chosen, or has settings that another would drop.
  const [isChosen, setChosen] = useState('type' in written || draft.target !== '');
  const isSuggested = !isChosen && !Object.keys(kind?.input ?? {}).some((name) => name in written);
  const onAddress = (target: string): void => {
    const isNamedAfterIt = !('id' in written) && ['', nameFor(draft.target)].includes(draft.name);
    onChange({
      target,
      ...(isSuggested && { type: suggestedType(target) }),
      ...(isNamedAfterIt && { name: nameFor(target) }),
    });
  };
  const choose = (changes: Partial<Draft>): void => {
    setChosen(true);
    onChange(changes);
  };
  return (
    <div className="editor-form">
      <AddressField {...props} onAddress={onAddress} isSuggested={isSuggested} isNew={isNew} />
      {isNew && kind !== undefined && <Answer {...props} kind={kind} />}
      <TypeChoice draft={draft} onChange={choose} isOpen={isBlank && !isChosen} />
      {!isBlank && (
        <>
          <TargetDetails {...props} />
          <div className="pair">
            <Field label="Name" {...bind(props, 'name')} required maxLength={200} />
            {kind?.hasShape === true && !keepsObjects(written['assertions']) && (
              <MustContain {...props} />
            )}
          </div>
          {kind !== undefined && <Sections {...props} id={id} of={props} kind={kind} />}
        </>
      )}
    </div>
  );
}

type Identified = Pick<EditorFormProps, 'id'>;

function Sections({ id, of, kind, ...props }: FormProps & KindProps & Identified) {
  const { steps, request, fields = {} } = kind.editor ?? {};
  const Steps = steps && STEP_EDITORS[steps];
  const isProbed = kind.isPushed !== true;
  // A form shows at most seven fields before anything is unfolded.
  const isCrowded = Object.keys(fields).length + (Steps ? 1 : 0) >= 2;
  const pageAfter = usesField(kind, 'confirm') && <PageAfter of={of} kind={kind} />;
  return (
    <>
      {'components' in kind.input ? (
        <VendorComponents {...of} />
      ) : (
        <TypeFields of={of} kind={kind} />
      )}
      {'heartbeat' in kind.input && <HeartbeatFields {...props} />}
      {'members' in kind.input && <MemberFields {...of} />}
      <div className="pair">
        {isProbed && <Interval {...props} />}
        <MonitorNotify {...of} />
        {!isCrowded && pageAfter}
      </div>
      <MeantSilent {...of} />
      {Steps && <Steps {...of} />}
      <div>
        <Grouping {...props} id={id} kind={kind} />
        {request !== undefined && <HttpOptions of={of} block={request} />}
        {usesField(kind, 'quorum') && <VotingFields {...props} kind={kind} />}
        {usesField(kind, 'confirm') && (
          <Confirmation of={of} kind={kind} places={isCrowded ? ['/confirm/after'] : []}>
            {isCrowded && pageAfter}
            {isProbed && <Field label="Timeout" {...bind(props, 'timeout')} hint="such as 10s" />}
          </Confirmation>
        )}
        {isProbed && <WarningFields {...props} of={of} kind={kind} />}
        {usesField(kind, 'values') && <ValueFields of={of} />}
        <TlsSettings key={kind.type} of={of} kind={kind} />
        <Fold of={of} title="Dependencies" places={['/dependsOn']}>
          <DependsOn {...of} />
        </Fold>
        <Reminders {...of} />
      </div>
    </>
  );
}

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

function Interval(props: PartProps) {
  const leastMs = kindOf(props.draft.type)?.spacingMs ?? 0;
  const allowed = INTERVALS.filter(([one]) => parseDuration(one, '/interval') >= leastMs);
  return (
    <Select
      label="Check interval"
      {...bind(props, 'interval')}
      options={withCurrent(allowed, props.draft.interval)}
    />
  );
}

const QUORUMS = [
  ['majority', 'a majority'],
  ['2/3', 'two thirds'],
  ['all', 'all'],
  ['any', 'any one'],
  ['2', 'at least 2'],
  ['3', 'at least 3'],
] as const;

const ADDRESSES = [
  ['any', 'one that answers is enough'],
  ['all', 'check each, and warn if some fail'],
] as const;

function VotingFields({ kind, ...props }: FormProps & Pick<KindProps, 'kind'>) {
  return (
    <Fold
      of={props}
      title="Assertions and regions"
      places={['/assertions', '/mode', '/quorum', '/regions', '/addresses']}
    >
      {keepsObjects(props.written['assertions']) ? (
        <p className="muted">These assertions can only be edited as YAML.</p>
      ) : (
        <Assertions {...props} rows={3} />
      )}
      <Select label="Check from" {...bind(props, 'mode')} options={MODES} />
      <div className="pair">
        <Select
          label="Regions that must agree"
          {...bind(props, 'quorum')}
          options={withCurrent(QUORUMS, props.draft.quorum)}
        />
        <Regions {...props} />
      </div>
      {usesField(kind, 'addresses') && props.written['expect'] !== 'down' && (
        <SelectAt
          of={props}
          at="/addresses"
          label="If it has several IPs"
          options={ADDRESSES}
          usual="any"
        />
      )}
    </Fold>
  );
}

function WarningFields({ of, kind, ...props }: FormProps & KindProps) {
  return (
    <Fold
      of={of}
      title="Slow threshold and warnings"
      places={['/degradedAfter', '/warn', '/warnings']}
    >
      <Setting
        of={of}
        kind={kind}
        at="/degradedAfter"
        label="Slow threshold"
        hint="such as 800ms. Slower responses count as degraded, and cost no uptime."
      />
      {keepsObjects(props.written['warn']) ? (
        <p className="muted">These warnings can only be edited as YAML.</p>
      ) : (
        usesField(kind, 'warn') && (
          <TextArea
            label="Warn unless (one per line)"
            {...bind(props, 'warn')}
            rows={2}
            hint={
              <>
                such as <code>latency &lt; 800ms</code>, <code>cert.daysLeft &gt; 30</code>
              </>
            }
          />
        )
      )}
      <WarningKinds of={of} kind={kind} />
    </Fold>
  );
}

function Grouping({ id, kind, ...props }: FormProps & Pick<KindProps, 'kind'> & Identified) {
  const { written, onWrite, errorAt } = props;
  const { monitors, groups: known } = useFirstMonitors();
  const groups = useId();
  return (
    <Fold
      of={props}
      title="Group, labels and SLO"
      places={['/group', '/client', '/labels', '/slo', '/vendor']}
    >
      <div className="pair">
        <Field
          label="Group"
          list={groups}
          {...bind(props, 'group')}
          hint="Choose one, or type a new one"
        />
        <Field
          label="Uptime target (SLO), %"
          {...bind(props, 'slo')}
          placeholder="none"
          hint="such as 99.9, over 30 days"
        />
      </div>
      <MonitorClient {...props} id={id} />
      <Suggestions id={groups} values={known} />
      <Pairs
        label="Labels"
        value={written['labels']}
        onValue={(labels) => onWrite({ labels })}
        known={monitors.flatMap(({ labels }) => Object.entries(labels))}
        fault={errorAt('/labels')}
      />
      {usesField(kind, 'vendor') && <VendorSelect {...props} />}
    </Fold>
  );
}

export function Regions(props: PartProps) {
  const { value, onValue, fault } = bind(props, 'regions');
  const known = useRegions();
  return (
    <Picker
      label="Regions"
      placeholder={known.some((one) => one.private) ? 'all public regions' : 'all regions'}
      options={known.map((one) => [
        one.region,
        one.private === true ? `${regionWords(one)} (private)` : regionWords(one),
      ])}
      value={value.split(', ').filter(Boolean)}
      onValue={(regions) => onValue(regions.join(', '))}
      fault={fault}
    />
  );
}

interface AssertionsProps extends PartProps {
  readonly rows: number;
}

export function Assertions({ rows, ...props }: AssertionsProps) {
  const isService = kindOf(props.draft.type)?.serviceOf !== undefined;
  return (
    <TextArea
      label="Assertions (one per line)"
      {...bind(props, 'assertions')}
      rows={rows}
      hint={
        <>
          such as <code>{isService ? 'latency < 1s' : 'status == 200'}</code>,{' '}
          <code>body contains "ok"</code>. A failing one is an outage.
        </>
      }
    />
  );
}
