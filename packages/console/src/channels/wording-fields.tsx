/** The own titles and texts of an outage, its recovery and a warning, each above its preview. */
import {
  WORDED_MESSAGES,
  WORDING_FIELDS,
  type WordingField,
  type WordingPreview,
} from '@trustmonitor/protocol';
import { useState } from 'react';
import { ApiProblem, Unchecked, write } from '../api/client.ts';
import { useLastSeen, useRead } from '../api/resource.ts';
import { asFields, fieldText, valueAt, withFields, type Fields } from '../model/fields.ts';
import { Field, TextArea } from '../parts/field.tsx';
import { useSettled } from '../parts/settled.ts';
import { faultsOf } from '../parts/written-fields.tsx';

interface Props {
  readonly value: unknown;
  /** `undefined` if both are empty. */
  readonly onValue: (wording: Fields | undefined) => void;
  /** The server's refusal of a field, by its JSON pointer. */
  readonly errorAt: (pointer: string) => string | null;
  /** Absent for the wording of all channels. */
  readonly channel?: {
    readonly timezone: string;
    readonly hasText: boolean;
    readonly isLimited: boolean;
  };
}

function usePreview(question: Fields | null) {
  const json = question === null ? '' : JSON.stringify(question);
  const asked = useSettled(json);
  const read = useRead(
    asked === '' ? null : `wording ${asked}`,
    () => write('POST', '/v1/wording/preview', new Unchecked(JSON.parse(asked))),
    { isCached: false },
  );
  const last = useLastSeen(read);
  const isLoading = asked !== '' && read.data === null && read.error === null;
  const isOutdated = asked !== json || isLoading;
  return { answer: read.error === null ? last : null, error: read.error, isOutdated };
}

const NAMES = { down: 'Outage', up: 'Recovery', warning: 'Warning' };

const unlessEmpty = (fields: Fields) => (Object.keys(fields).length === 0 ? undefined : fields);

export function WordingFields({ value, onValue, errorAt, channel }: Props) {
  const wording = asFields(value);
  const { timezone = '', hasText = true } = channel ?? {};
  const inherit = channel !== undefined && !channel.isLimited;
  // Most people never come here, and their form asks for no preview.
  const [isVisited, setVisited] = useState(Object.keys(wording).length > 0);
  const question = { wording, inherit, titleOnly: !hasText, ...(timezone && { timezone }) };
  const { answer, error, isOutdated } = usePreview(isVisited ? question : null);
  const input = (label: string, field: WordingField, message?: string, hint?: string) => {
    const below = message === undefined ? `/${field}` : `/${message}/${field}`;
    const props = {
      label,
      hint,
      value: fieldText(valueAt(wording, below)),
      fault: faultsOf(error)(`/wording${below}`) ?? errorAt(`/wording${below}`),
      onValue(text: string) {
        const own = { [field]: text === '' ? undefined : text };
        const changes = message
          ? { [message]: unlessEmpty(withFields(asFields(wording[message]), own)) }
          : own;
        onValue(unlessEmpty(withFields(wording, changes)));
      },
    };
    if (field === 'text') return hasText && <TextArea key={below} {...props} />;
    const placeholder = inherit ? 'as for all channels' : 'standard';
    return <Field key={below} {...props} placeholder={placeholder} spellCheck={false} />;
  };
  const isRefused = error instanceof ApiProblem && error.fields.length > 0;
  return (
    <div className="wording" onFocus={() => setVisited(true)}>
      <div className="wording-messages">
        {WORDED_MESSAGES.map((message) => (
          <div key={message}>
            {WORDING_FIELDS.map((field) => input(`${NAMES[message]} ${field}`, field, message))}
          </div>
        ))}
      </div>
      <p className="muted">
        {
          'In Liquid, such as Outage: {{ monitor.name }}. Other variables: reason, duration, since, monitor.target, monitor.group, monitor.type, monitor.labels.NAME, and the standard title and text.'
        }
      </p>
      <div role="group" aria-label="Preview" aria-live="polite" aria-busy={isOutdated}>
        {error !== null && !isRefused && <p className="muted">No preview: {error.message}</p>}
        {answer !== null && <Preview answer={answer} hasText={hasText} />}
      </div>
      {WORDING_FIELDS.map((field) => {
        const scope = wording[field] === undefined ? undefined : answer?.scopes[field];
        const hint = scope
          ? `This is for ${scope}. A ${field} above takes its place.`
          : `For all messages, if it has the standard ${field}: [Staging] {{ ${field} }}`;
        return input(`Shared ${field}`, field, undefined, hint);
      })}
    </div>
  );
}

function Preview(props: { readonly answer: WordingPreview; readonly hasText: boolean }) {
  const { incident, outage, recovery, warning } = props.answer;
  const which = incident === null ? 'An example outage' : 'Your latest outage';
  const messages = { [which]: outage, 'Its recovery': recovery, 'An example warning': warning };
  return (
    <div className="wording-messages wording-preview">
      {Object.entries(messages).map(([name, message]) => (
        <div key={name} className="paged">
          <p className="muted">{name}</p>
          <strong>{message.title}</strong>
          {props.hasText && <p>{message.text}</p>}
        </div>
      ))}
    </div>
  );
}
