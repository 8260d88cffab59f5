/** The steps of a journey: requests in order, with what each checks and saves. */
import { useState } from 'react';
import { isSame, withFields, type Fields } from '../model/fields.ts';
import {
  bodyOf,
  linesOf,
  methodOf,
  newStep,
  requestOf,
  savesOf,
  writtenBody,
  writtenLines,
  writtenSaves,
} from '../model/steps.ts';
import { Checkbox, Field, Select, TextArea } from '../parts/field.tsx';
import { Headers, Idempotent, METHODS } from './http.tsx';
import { Fold, type WrittenProps } from '../parts/written-fields.tsx';
import { StepList, type StepProps } from './step-list.tsx';
import { BodyField, SECRET } from '../parts/body-field.tsx';

export function StepsEditor(props: WrittenProps) {
  return (
    <StepList
      {...props}
      hint="To verify a failure, other regions repeat the whole journey. Use a test account, and clean up what the steps create."
      minSteps={1}
      newStep={newStep}
      fields={StepFields}
    />
  );
}

interface ChecksProps extends Pick<StepProps, 'step' | 'errorAt'> {
  readonly onChange: (changes: Fields) => void;
}

const text = (value: unknown): string => (typeof value === 'string' ? value : '');

function StepFields({ step, number, onReplace, errorAt }: StepProps) {
  const onChange = (changes: Fields): void => onReplace(withFields(step, changes));
  const request = requestOf(step);
  const send = (changes: Fields): void => onChange({ request: withFields(request, changes) });
  const of = { written: step, onWrite: onChange, errorAt };
  const sent = {
    written: request,
    onWrite: send,
    errorAt: (at: string) => errorAt(`/request${at}`),
  };
  return (
    <>
      <Field
        label={`Step ${number}`}
        value={text(step['name'])}
        onValue={(name) => onChange({ name })}
        required
        maxLength={100}
        fault={errorAt('/name')}
      />
      <StepTarget written={request} onWrite={send} errorAt={errorAt} />
      <div>
        <Fold of={of} title="Checks and saved values" places={['/assertions', '/save', '/always']}>
          <StepChecks step={step} onChange={onChange} errorAt={errorAt} />
        </Fold>
        <Fold
          of={of}
          title="Headers and body"
          places={['headers', 'json', 'body', 'form'].map((name) => `/request/${name}`)}
        >
          <Headers {...sent} />
          {request['form'] === undefined ? (
            <Body {...sent} />
          ) : (
            <p className="muted">This form can only be edited as YAML.</p>
          )}
          <Idempotent method={methodOf(request)} written={request} onWrite={send} />
        </Fold>
      </div>
    </>
  );
}

function Body({ written, onWrite, errorAt }: WrittenProps) {
  const { json = {}, body } = written;
  return (
    <BodyField
      fields={body === undefined && typeof json === 'object' ? (json as Fields | null) : null}
      onFields={(fields) => onWrite({ json: isSame(fields, {}) ? undefined : fields })}
      kinds={[SECRET]}
      fault={errorAt('/json') ?? errorAt('/body')}
    >
      <Typed
        label="Text to send"
        text={bodyOf(written)}
        onValue={(typed) => onWrite(writtenBody(typed))}
        hint="Pasted JSON becomes fields."
      />
    </BodyField>
  );
}

/** A form's page decides the method and the URL. */
function StepTarget({ written: request, onWrite: send, errorAt }: WrittenProps) {
  if (request['submit'] !== undefined) {
    return (
      <Field
        label="Form to submit (CSS selector)"
        value={text(request['submit'])}
        onValue={(submit) => send({ submit })}
        required
        fault={errorAt('/request/submit')}
      />
    );
  }
  return (
    <div className="pair request">
      <Select<string>
        label="Method"
        value={methodOf(request)}
        options={METHODS}
        onValue={(method) => send({ method })}
        fault={errorAt('/request/method')}
      />
      <Field
        label="URL"
        name="url"
        value={text(request['url'])}
        onValue={(url) => send({ url })}
        required
        fault={errorAt('/request/url')}
      />
    </div>
  );
}

function StepChecks({ step, onChange, errorAt }: ChecksProps) {
  return (
    <>
      <div className="pair">
        <Typed
          label="Assertions (one per line)"
          text={linesOf(step['assertions'])}
          onValue={(lines) => onChange({ assertions: writtenLines(lines) })}
          fault={errorAt('/assertions')}
          hint={<code>status == 201</code>}
        />
        <Typed
          label="Save for later steps (one per line)"
          text={savesOf(step)}
          onValue={(lines) => onChange({ save: writtenSaves(lines) })}
          fault={errorAt('/save')}
          hint={
            <>
              <code>token: json($.access_token)</code>, used as <code>{'${token}'}</code>
            </>
          }
        />
      </div>
      <Checkbox
        label="Always run, to clean up: a failure here is ignored"
        checked={step['always'] === true}
        onCheck={(isOn) => onChange({ always: isOn ? true : undefined })}
      />
    </>
  );
}

interface TypedProps extends Omit<Parameters<typeof TextArea>[0], 'value' | 'rows'> {
  readonly text: string;
}

/** Keeps the typed text, since parsing and formatting it again would change it. */
function Typed({ text, onValue, ...rest }: TypedProps) {
  const [typed, setTyped] = useState(text);
  return (
    <TextArea
      {...rest}
      value={typed}
      rows={Math.min(12, Math.max(2, typed.split('\n').length))}
      onValue={(next) => {
        setTyped(next);
        onValue(next);
      }}
    />
  );
}
