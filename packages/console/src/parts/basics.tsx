/** Basic components shared by all pages. */
import { useState, type HTMLAttributes, type ReactNode } from 'react';
import { ApiProblem, hasStatus } from '../api/client.ts';
import type { Resource } from '../api/resource.ts';
import { listOtherFaults } from '../model/field-words.ts';
import { capitalised } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { paths } from '../routes.ts';

interface HeadProps {
  readonly title: ReactNode;
  readonly lead?: ReactNode;
  readonly actions?: ReactNode;
  readonly over?: ReactNode;
  /** The lead stands beside the title, where there is room. */
  readonly isInline?: boolean;
  /** The lead also takes the room below the actions. */
  readonly isWide?: boolean;
}

export function PageHead({
  title,
  lead,
  actions,
  over,
  isInline = false,
  isWide = false,
}: HeadProps) {
  const manner = isInline ? ' inline' : isWide ? ' wide-lead' : '';
  return (
    <header className={`page-head${manner}`}>
      <div>
        {over !== undefined && <p className="over">{over}</p>}
        <h1>{title}</h1>
        {lead !== undefined && <div className="lead">{lead}</div>}
      </div>
      {actions !== undefined && <div className="actions">{actions}</div>}
    </header>
  );
}

interface SectionProps {
  readonly title: string;
  readonly icon?: ReactNode;
  readonly aside?: ReactNode;
  readonly children: ReactNode;
}

export function Section({ title, icon, aside, children }: SectionProps) {
  return (
    <section className="section" aria-label={title}>
      <div className="section-head">
        <h2>
          {icon}
          {title}
        </h2>
        {aside !== undefined && <div className="aside">{aside}</div>}
      </div>
      {children}
    </section>
  );
}

interface ErrorProps {
  readonly error: Error | null;
  readonly retry?: () => void;
  /** The retry button's label. */
  readonly words?: string;
}

/** An error with the server's hint and field errors. Renders nothing for null. */
export function ErrorMessage({ error, retry, words = 'Try again' }: ErrorProps) {
  if (error === null) return null;
  const known = error instanceof ApiProblem ? error : null;
  const hint = known?.hint ?? null;
  const headline = error.message;
  const others = listOtherFaults(headline, known?.fields ?? []);
  return (
    <div className="fault" role="alert">
      <p>
        <strong>{headline}</strong>
        {hint !== null && `${/[.?!]$/.test(headline) ? '' : '.'} ${hint}`}
      </p>
      {others.length > 0 && (
        <ul>
          {others.map((line) => (
            <li key={line}>{line}</li>
          ))}
        </ul>
      )}
      {retry !== undefined && (
        <button type="button" onClick={retry}>
          {words}
        </button>
      )}
    </div>
  );
}

/** For errors that only a page reload can fix. */
export function ReloadError({ error }: { readonly error: Error }) {
  const reload = () => window.location.reload();
  return <ErrorMessage error={error} retry={reload} words="Reload page" />;
}

export function Loading() {
  return (
    <p className="loading" role="status">
      Loading…
    </p>
  );
}

/** A resource's error, or a placeholder until it has loaded. */
export function LoadState({ of: { data, error, reload } }: { readonly of: Resource<unknown> }) {
  return data === null && error === null ? (
    <Loading />
  ) : (
    <ErrorMessage error={error} retry={reload} />
  );
}

/** In place of a page whose subject has not loaded. An old or mistyped link is no error to try again. */
export function PageState({ of }: { readonly of: Resource<unknown> }) {
  const { error } = of;
  if (of.data !== null || error === null || !(hasStatus(error, 404) || hasStatus(error, 422)))
    return <LoadState of={of} />;
  const why = hasStatus(error, 404) ? capitalised(error.message) : 'This address is incomplete';
  return (
    <PageHead
      title="Not found"
      lead={
        <p>
          {why}. <Link to={paths.overview}>Go to the overview</Link>
        </p>
      }
    />
  );
}

export function Empty({ children }: { readonly children: ReactNode }) {
  return <div className="empty">{children}</div>;
}

/** False if the browser refuses. Without TLS there is no clipboard at all. */
export async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}

/** Text with a copy button. */
export function Copyable({ text, label }: { readonly text: string; readonly label: string }) {
  const [words, setWords] = useState('Copy');
  const copy = (): void => {
    void copyText(text).then((ok) => setWords(ok ? 'Copied' : 'Copy failed: select the text'));
  };
  return (
    <div className="copyable">
      <code tabIndex={0}>{text}</code>
      <button type="button" onClick={copy} aria-label={`${words}: ${label}`}>
        {words}
      </button>
    </div>
  );
}

export interface Fact {
  readonly name: string;
  readonly value: ReactNode;
}

export function Facts({ facts }: { readonly facts: readonly (Fact | false)[] }) {
  return (
    <dl className="facts">
      {facts.map(
        (fact) =>
          fact !== false && (
            <div key={fact.name}>
              <dt>{fact.name}</dt>
              <dd>{fact.value}</dd>
            </div>
          ),
      )}
    </dl>
  );
}

interface TableProps {
  readonly columns: readonly (string | { title: ReactNode; className?: string })[];
  readonly className?: string;
  /** Attributes of the scroll container. */
  readonly frame?: HTMLAttributes<HTMLDivElement>;
  readonly children: ReactNode;
}

/** The `frame` of a table without links, so that the keyboard can scroll it. */
export const scrollable = (label: string) => ({ tabIndex: 0, role: 'group', 'aria-label': label });

/** Right-aligned columns. */
export const numeric = (...titles: string[]) =>
  titles.map((title) => ({ title, className: 'figure' }));

export function Table({ columns, className, frame, children }: TableProps) {
  const heads = columns.map((column) => (typeof column === 'string' ? { title: column } : column));
  return (
    <div className="table-scroll" {...frame}>
      <table className={className}>
        <thead>
          <tr>
            {heads.map(({ title, ...rest }, i) => (
              <th key={i} scope="col" {...rest}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

export interface ChoiceProps<T extends string> {
  readonly label: string;
  readonly value: T;
  readonly options: readonly (readonly [value: T, words: string])[];
  readonly onValue: (value: T) => void;
}

/** A few exclusive choices side by side. */
export function Choice<T extends string>({ label, value, options, onValue }: ChoiceProps<T>) {
  return (
    <div className="choice" role="group" aria-label={label}>
      {options.map(([option, words]) => (
        <button
          key={option}
          type="button"
          aria-pressed={option === value}
          onClick={() => onValue(option)}
        >
          {words}
        </button>
      ))}
    </div>
  );
}
