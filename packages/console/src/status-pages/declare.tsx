/** Declares an incident or an announcement on a status page. */
import type { StatusPage, UpdatePhase } from '@trustmonitor/protocol';
import type { ComponentProps } from 'react';
import { write } from '../api/client.ts';
import { useAll } from '../api/resource.ts';
import { Link, navigate, useQuery } from '../navigation.tsx';
import { Choice, Empty, LoadState, PageHead } from '../parts/basics.tsx';
import { Field, Select } from '../parts/field.tsx';
import { ActionForm, Submit } from '../parts/form.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { paths } from '../routes.ts';
import { DeclaredFields, type Scope } from './declared-fields.tsx';
import { PROGRESS } from './labels.ts';
import { MarkdownArea } from './markdown.tsx';
import { showToast } from '../model/toast.ts';
import { Folded } from '../parts/fold.tsx';

export function DeclarePage() {
  const pages = useAll('/v1/status-pages', 500);
  return (
    <>
      <PageHead
        over={<Link to={paths.incidents}>Incidents</Link>}
        title="Declare incident"
        lead="Tell customers what no check sees. It is marked as declared, and never counts as downtime."
      />
      <LoadState of={pages} />
      {pages.data?.length === 0 && (
        <Empty>
          There is no status page yet to show it. <Link to={paths.newStatusPage}>Create one</Link>
        </Empty>
      )}
      {pages.data !== null && pages.data.length > 0 && <DeclareForm pages={pages.data} />}
    </>
  );
}

const WHOLE_PAGE: Scope = { impact: 'degraded', components: [], incidents: [] };

const BLANK: Record<'title' | 'text' | 'began' | 'ended', string> & {
  phase: UpdatePhase;
  scope: Scope;
} = {
  title: '',
  text: '',
  began: '',
  ended: '',
  phase: 'investigating',
  scope: WHOLE_PAGE,
};

function useDraft(pages: readonly StatusPage[]) {
  const wanted = useQuery().get('page');
  const asked = pages.find((one) => one.id === wanted)?.id;
  // A draft for another page must not replace the one that the link names.
  const draftName = asked === undefined ? 'declared incident' : `declared incident ${asked}`;
  return useUnsaved(draftName, { ...BLANK, id: asked ?? obviousPage(pages) });
}

function DeclareForm({ pages }: { readonly pages: readonly StatusPage[] }) {
  const form = useDraft(pages);
  const { values, field } = form;
  const { id, scope, began, ended } = values;
  const page = pages.find((one) => one.id === id);
  const hasPhase = scope.impact !== 'none' && ended === '';
  const submit = async (): Promise<void> => {
    const { title, text, phase } = values;
    const body = {
      page: id,
      title,
      ...scope,
      ...(text.trim() !== '' && { text }),
      ...(hasPhase && { phase }),
      ...(began !== '' && { openedAt: new Date(began).toISOString() }),
      ...(ended !== '' && { resolvedAt: new Date(ended).toISOString() }),
    };
    const declared = await write('POST', '/v1/declared-incidents', body);
    showToast(
      page?.draft === true ? 'Saved on the draft page.' : `Published on ${page?.title ?? id}.`,
    );
    form.reset();
    navigate(paths.declared(declared.id));
  };
  const choose = (chosen: string): void => {
    form.change({ id: chosen, scope: { ...WHOLE_PAGE, impact: scope.impact } });
  };
  return (
    <ActionForm className="declare-form" work={submit}>
      {form.notice}
      <Field
        label="Title"
        placeholder="Refunds are late"
        required
        autoFocus
        maxLength={150}
        dir="auto"
        {...field('title')}
      />
      <MarkdownArea label="Message" hint="Optional. Markdown." {...field('text')} />
      {pages.length > 1 && (
        <Select<string>
          label="Status page"
          required
          value={id}
          options={[['', 'Choose a page'], ...pages.map(optionOf)]}
          onValue={choose}
        />
      )}
      {page !== undefined && (
        <DeclaredFields page={id} scope={scope} onChange={field('scope').onValue} />
      )}
      {hasPhase && (
        <fieldset>
          <legend>Phase</legend>
          <Choice label="Phase" options={PROGRESS} {...field('phase')} />
        </fieldset>
      )}
      <PastTimes began={field('began')} ended={field('ended')} />
      {page !== undefined && <p className="public-note">{audienceOf(page, ended !== '')}</p>}
      <div className="actions">
        <Submit>Publish</Submit>
        <Link to={paths.incidents} className="button">
          Cancel
        </Link>
      </div>
    </ActionForm>
  );
}

type Time = Pick<ComponentProps<typeof Field>, 'value' | 'onValue'>;

function PastTimes({ began, ended }: { readonly began: Time; readonly ended: Time }) {
  return (
    <Folded title="Set an earlier time" note={(began.value || ended.value).replace('T', ' ')}>
      <div className="form-grid">
        <Field label="Began" type="datetime-local" hint="In your time zone" {...began} />
        <Field label="Ended" type="datetime-local" hint="Leave empty if it is ongoing" {...ended} />
      </div>
    </Folded>
  );
}

/** Empty if there are several: a guess could notify the wrong customers. */
function obviousPage(pages: readonly StatusPage[]): string {
  const published = pages.filter(({ draft }) => draft !== true);
  const [only, ...others] = published.length === 0 ? pages : published;
  return others.length === 0 ? (only?.id ?? '') : '';
}

const optionOf = ({ id, title, draft }: StatusPage) =>
  [id, draft === true ? `${title} (draft)` : title] as const;

function audienceOf({ title, draft, updates }: StatusPage, isOver: boolean): string {
  if (draft === true)
    return `${title} is a draft: customers see nothing until you publish the page.`;
  if (isOver) return `Appears among the past incidents of ${title}. Subscribers are not notified.`;
  const subscribers =
    updates === undefined ? '' : ' Subscribers get it after two minutes, with your corrections.';
  return `Appears at once on ${title}.${subscribers}`;
}
