/** Edits a status page in place, as visitors see it. */
import { route } from '@trustmonitor/client';
import { type StatusPage } from '@trustmonitor/protocol';
import { useState } from 'react';
import { getVersioned, putVersioned, write } from '../api/client.ts';
import { useAll, useRead } from '../api/resource.ts';
import { ChangeList } from '../changes/history.tsx';
import {
  chooseId,
  restoreQuestion,
  withChanges,
  withGroup,
  type PageChanges,
} from './page-draft.ts';
import { Link, navigate } from '../navigation.tsx';
import { useAction } from '../parts/act.tsx';
import { ErrorMessage, LoadState, PageHead, Section } from '../parts/basics.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { LogoField } from './logo.tsx';
import { PageGroups } from './groups.tsx';
import { PageOptions } from './options.tsx';
import { Publication, readPublication, usePublication } from './publication.tsx';
import { served } from '../base.ts';
import { showError, showToast } from '../model/toast.ts';
import { Badges } from './badges.tsx';
import { Subscribers } from './subscribers.tsx';
import { FormerMonitors } from './former-monitors.tsx';

interface Read {
  readonly page: StatusPage;
  /** Null for a new page. */
  readonly etag: string | null;
}

/** It shows nothing, and nobody outside the team sees it. It may be a client's, so publishing does not list it. */
const NEW_PAGE: StatusPage = {
  id: '',
  title: 'System status',
  draft: true,
  listed: false,
  groups: withGroup([], 'Services'),
};

export function StatusPageEditor({ id }: { readonly id: string | null }) {
  const read = useRead<Read>(
    `status page ${id ?? ''}`,
    async (signal) => {
      if (id === null) return { page: NEW_PAGE, etag: null };
      const path = route('/v1/status-pages/{id}', { id });
      const { value, etag } = await getVersioned(path, signal);
      return { page: value, etag };
    },
    { isCached: false },
  );
  return (
    <>
      <PageHead
        over={<Link to={paths.statusPages}>Status pages</Link>}
        title={id === null ? 'New status page' : 'Edit status page'}
        lead="Click anything to change it."
      />
      <LoadState of={read} />
      {read.data !== null && <Editor key={read.data.etag} initial={read.data} />}
      {read.data !== null && id !== null && (
        <PageChangeList stored={read.data} onRestored={read.reload} />
      )}
    </>
  );
}

interface ChangesProps {
  readonly stored: Read;
  readonly onRestored: () => void;
}

function PageChangeList({ stored: { page, etag }, onRestored }: ChangesProps) {
  const mayWrite = useMay('pages:write');
  const confirm = async (spec: unknown): Promise<string | null> =>
    restoreQuestion(page, spec as StatusPage, await readPublication(spec as StatusPage));
  return (
    <div className="page-changes">
      <Section title="Changes">
        <ChangeList
          path={route('/v1/status-pages/{id}', { id: page.id })}
          mayRestore={mayWrite}
          version={etag}
          confirm={confirm}
          onRestored={onRestored}
        />
      </Section>
    </div>
  );
}

function useUnsavedPage(initial: Read) {
  return useUnsaved(
    `status page ${initial.etag === null ? '' : initial.page.id}`,
    { page: initial.page },
    { version: initial.etag, isSecret: (path) => path.includes('webhooks') },
  );
}

/** What `apply` would say of the page's own CSS and of its mail. */
async function findFaults(page: StatusPage): Promise<readonly string[]> {
  if (page.css === undefined && page.updates?.channel === undefined) return [];
  const file = { keepOwners: true, monitors: [], statusPages: [page] };
  const plan = await write('POST', '/v1/plan', file).catch(() => null);
  return plan?.pagingNotes ?? [];
}

function Editor({ initial: given }: { readonly initial: Read }) {
  const [initial] = useState(given);
  const form = useUnsavedPage(initial);
  const { page } = form.values;
  const publication = usePublication(initial.etag === null ? null : page.id, page);
  const others = useAll('/v1/status-pages', 500).data ?? [];
  const id = initial.etag === null ? chooseId(page, others) : page.id;
  const act = useAction();
  const change = (changes: PageChanges): void => {
    act.clear();
    form.change({ page: withChanges(page, changes) });
  };
  const store = async (saved: StatusPage): Promise<void> => {
    form.requireCurrent();
    await putVersioned(route('/v1/status-pages/{id}', { id }), { ...saved, id }, initial.etag);
    form.reset();
    const done =
      saved.draft === true ? `Saved ${saved.title} as a draft.` : `Saved ${saved.title}.`;
    const faults = await findFaults({ ...saved, id });
    if (faults.length === 0) showToast(done);
    else showError(new Error([done, ...faults].join(' ')));
    navigate(paths.statusPages);
  };
  const accent = page.accent ?? '#1a5fb4';
  return (
    <form className="page-editor" onSubmit={act.onSubmit(() => store(page))}>
      {form.notice}
      <div className="public-page" style={{ borderTopColor: accent }}>
        <Head page={page} change={change} />
        <p className="banner">The current status appears here</p>
        <textarea
          aria-label="Description"
          placeholder="Add a description"
          rows={(page.description ?? '').split('\n').length}
          maxLength={500}
          value={page.description ?? ''}
          onChange={({ target }) => change({ description: target.value })}
        />
        <PageGroups page={page} onChange={change} />
      </div>
      <PageOptions
        page={page}
        id={id}
        client={page.client === undefined ? publication.data?.client : page.client}
        accent={accent}
        change={change}
        stored={initial.etag === null ? null : initial.page}
      />
      <Publication page={page} publication={publication} />
      <ErrorMessage error={act.error} />
      <Buttons
        page={page}
        isStored={initial.etag !== null}
        isBusy={act.isBusy}
        onSave={(other) => act.run(() => store(other))}
      />
      {initial.etag !== null && <FormerMonitors page={initial.page.id} />}
      {initial.etag !== null && <Badges page={initial.page} />}
      {initial.page.updates !== undefined && <Subscribers page={initial.page} />}
    </form>
  );
}

interface HeadProps {
  readonly page: StatusPage;
  readonly change: (changes: PageChanges) => void;
}

function Head({ page, change }: HeadProps) {
  return (
    <header>
      <LogoField
        label="Logo"
        logo={page.logo}
        onChange={(logo) => change(logo === undefined ? { logo, darkLogo: undefined } : { logo })}
      />
      <input
        className="title"
        aria-label="Title"
        required
        maxLength={100}
        value={page.title}
        onChange={({ target }) => change({ title: target.value })}
      />
    </header>
  );
}

interface ButtonsProps {
  readonly page: StatusPage;
  readonly isStored: boolean;
  readonly isBusy: boolean;
  readonly onSave: (page: StatusPage) => void;
}

/** Enter saves, but never publishes. */
function Buttons({ page, isStored, isBusy, onSave }: ButtonsProps) {
  const isDraft = page.draft === true;
  return (
    <div className="actions">
      <button type="submit" className="primary" disabled={isBusy}>
        {isDraft ? 'Save draft' : 'Save page'}
      </button>
      <button
        type="button"
        disabled={isBusy}
        onClick={({ currentTarget: { form } }) => {
          const other = withChanges(page, { draft: isDraft ? undefined : true });
          if (form?.reportValidity() === true) onSave(other);
        }}
      >
        {isDraft ? 'Publish page' : 'Unpublish page'}
      </button>
      <Link to={paths.statusPages} className="button">
        Cancel
      </Link>
      {isStored && (
        <a href={served(`/status/${page.id}/`)}>{isDraft ? 'Preview draft' : 'View page'}</a>
      )}
    </div>
  );
}
