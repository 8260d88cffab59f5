/** A monitor's less common settings. Their inputs and defaults follow from the table of fields and the type. */
import {
  usesField,
  WARNING_LIMITS_MS,
  formatDuration,
  type CheckKind,
  type WarningName,
  warningKindsFor,
} from '@trustmonitor/protocol';
import type { ReactNode } from 'react';
import { asList, fieldText, unlessEmpty, valueAt } from '../model/fields.ts';
import { Checkbox } from '../parts/field.tsx';
import { Picker } from '../parts/picker.tsx';
import {
  Fold,
  LinesAt,
  SecretAt,
  SelectAt,
  SwitchAt,
  TextAt,
  writeAt,
  type WrittenProps,
} from '../parts/written-fields.tsx';
import { placeOf } from './places.ts';
import { WARNING_LABELS, warningsByKind } from './warning-settings.ts';

export interface KindProps {
  readonly of: WrittenProps;
  readonly kind: CheckKind;
}

interface SettingProps extends KindProps {
  readonly at: string;
  readonly label: string;
  readonly hint?: string;
}

/** Renders nothing if the type has no such field. */
export function Setting({ kind, hint, ...common }: SettingProps) {
  const place = placeOf(kind, common.at);
  if (place === null) return null;
  if (kind.editor?.secrets?.includes(common.at) === true) return <SecretAt {...common} />;
  const usual = fieldText(place.usual);
  switch (place.shape) {
    case 'choice': {
      const options = place.options.map((one) => [one, one] as const);
      const all = usual === '' ? [['', 'default'] as const, ...options] : options;
      return <SelectAt {...common} options={all} usual={usual} />;
    }
    case 'list': {
      const { of, at, label } = common;
      return (
        <Picker
          label={label}
          value={asList(valueAt(of.written, at)).map(fieldText)}
          onValue={(list) => writeAt(of, at, unlessEmpty(list))}
          placeholder="all"
          fault={of.errorAt(at)}
        />
      );
    }
    case 'lines':
      return <LinesAt {...common} />;
    case 'switch':
      return (
        <div className="boxes">
          <SwitchAt {...common} usual={place.usual === true} />
        </div>
      );
    default:
      return <TextAt {...common} syntax={place.shape} hint={hint} placeholder={usual} />;
  }
}

/** The type's own fields that its description lists. */
export function TypeFields(props: KindProps) {
  const { fields = {}, folded } = props.kind.editor ?? {};
  const show = (labels: typeof fields) => (
    <div className="pair">
      {Object.entries(labels).map(([at, label]) => (
        <Setting key={at} {...props} at={at} label={label} />
      ))}
    </div>
  );
  return (
    <>
      {Object.keys(fields).length > 0 && show(fields)}
      {folded && (
        <Fold of={props.of} title={folded.title} places={Object.keys(folded.fields)}>
          {show(folded.fields)}
        </Fold>
      )}
    </>
  );
}

const PARTIAL = [
  ['show', 'only show it'],
  ['incident', 'open an incident'],
] as const;

interface ConfirmationProps extends KindProps {
  readonly children: ReactNode;
  /** Further places that its children edit. */
  readonly places: readonly string[];
}

export function Confirmation({ children, places, ...props }: ConfirmationProps) {
  const { of, kind } = props;
  const isProbed = kind.isPushed !== true;
  return (
    <Fold
      of={of}
      title="Timeout, retries and confirmation"
      places={[...places, '/timeout', '/retries', '/confirm/rounds', '/recover', '/partial']}
    >
      <div className="pair">
        {children}
        {isProbed && (
          <Setting {...props} at="/retries" label="Retries" hint="after a network error, 0 to 5" />
        )}
        <Setting
          {...props}
          at="/confirm/rounds"
          label="Failed checks"
          hint="made within the time above, so more do not delay a page"
        />
        <Setting {...props} at="/recover/rounds" label="Passed checks" hint="before it resolves" />
      </div>
      {isProbed && usesField(kind, 'partial') && (
        <SelectAt
          of={of}
          at="/partial"
          label="If only some regions fail"
          options={PARTIAL}
          usual={fieldText(placeOf(kind, '/partial')?.usual)}
        />
      )}
    </Fold>
  );
}

export function WarningKinds({ of: given, kind }: KindProps) {
  // `warnings: off` stands for every kind.
  const warnings = warningsByKind(given.written['warnings'], kind.type);
  const of = { ...given, written: { ...given.written, warnings } };
  return (
    <fieldset className="warning-kinds">
      <legend>Warn about</legend>
      {warningKindsFor(kind.type).map((name) => (
        <WarningKind key={name} of={of} name={name} />
      ))}
    </fieldset>
  );
}

function WarningKind({ of, name }: { readonly of: WrittenProps; readonly name: WarningName }) {
  const at = `/warnings/${name}`;
  const [label, limit] = WARNING_LABELS[name];
  const usualMs = WARNING_LIMITS_MS[name];
  const value = valueAt(of.written, at);
  const fault = of.errorAt(at);
  return (
    <div>
      <Checkbox
        label={label}
        checked={value !== 'off'}
        onCheck={(isOn) => writeAt(of, at, isOn ? undefined : 'off')}
      />
      {usualMs !== null && value !== 'off' && (
        <span className="limit">
          <span aria-hidden>{limit}</span>
          <input
            aria-label={`${label}: ${limit}`}
            aria-invalid={fault !== null}
            placeholder={formatDuration(usualMs)}
            value={value === 'on' ? '' : fieldText(value)}
            onChange={({ target }) => writeAt(of, at, target.value.trim() || undefined)}
          />
        </span>
      )}
      {fault !== null && <p className="hint faulty">{fault}</p>}
    </div>
  );
}

export function TlsSettings(props: KindProps) {
  const { of, kind } = props;
  const { at, note } = kind.editor?.tls ?? {};
  if (at === undefined) return null;
  const isOff = valueAt(of.written, at) === false;
  return (
    <Fold of={of} title="TLS" places={[at]}>
      {note !== undefined && <p className="muted">{note}</p>}
      <div className="boxes">
        {placeOf(kind, at)?.mayBeOff === true && (
          <SwitchAt of={of} at={at} label="Connect with TLS" usual />
        )}
        {!isOff && <SwitchAt of={of} at={`${at}/verify`} label="Verify the certificate" usual />}
      </div>
      {!isOff && <TlsFields {...props} at={at} />}
    </Fold>
  );
}

function TlsFields({ at, ...props }: KindProps & { readonly at: string }) {
  const { of } = props;
  return (
    <>
      <div className="pair">
        <Setting {...props} at={`${at}/serverName`} label="SNI" hint="default: the host" />
        <Setting {...props} at={`${at}/minVersion`} label="Lowest version" />
        <Setting {...props} at={`${at}/maxVersion`} label="Highest version" />
      </div>
      <LinesAt of={of} at={`${at}/ca`} label="Private CA (PEM)" />
      <div className="pair">
        <LinesAt of={of} at={`${at}/client/certificate`} label="Client certificate (PEM)" />
        <LinesAt
          of={of}
          at={`${at}/client/key`}
          label="Client key (PEM)"
          hint="Never shown again."
        />
      </div>
      {valueAt(of.written, `${at}/client`) !== undefined && (
        <div className="actions">
          <button type="button" onClick={() => writeAt(of, `${at}/client`, undefined)}>
            Remove client certificate
          </button>
        </div>
      )}
    </>
  );
}
