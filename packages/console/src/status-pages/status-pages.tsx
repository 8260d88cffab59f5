/** Lists status pages with their ongoing incidents, and edits them as YAML. */
import { pagePath } from '@trustmonitor/protocol';
import { route } from '@trustmonitor/client';
import { useState } from 'react';
import { getVersioned, putVersioned, remove } from '../api/client.ts';
import { loadFileFormat } from '../api/part.ts';
import { useAll } from '../api/resource.ts';
import type { Fields } from '../model/fields.ts';
import { Link } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { ErrorMessage, LoadState, PageHead, Section } from '../parts/basics.tsx';
import { ClientTag } from '../parts/client.tsx';
import { YamlForm } from './yaml-form.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { Ongoing, useOngoing } from './ongoing.tsx';
import { VisibilityTag } from './visibility-tag.tsx';
import { served } from '../base.ts';

/** The page being edited: an existing one or a new one. */
interface Draft {
  readonly id: string | null;
  readonly etag: string | null;
  readonly text: string;
}

const EXAMPLE = `id: shop
title: The shop
draft: true
groups:
  - name: Shop
    select: { labels: { public: 'yes' } }
`;

export function StatusPagesPage() {
  return (
    <>
      <PageHead
        title="Status pages"
        lead="Show customers or colleagues what is up, and send them updates."
      />
      <PageList />
    </>
  );
}

function PageList() {
  const mayWrite = useMay('pages:write');
  const [draft, setDraft] = useState<Draft | null>(null);
  const pages = useAll('/v1/status-pages', 500);
  const ongoing = useOngoing();
  const done = (): void => {
    setDraft(null);
    pages.reload();
    ongoing.reload();
  };
  return (
    <Section title="Your pages">
      <LoadState of={pages} />
      <ErrorMessage error={pages.error === null ? ongoing.error : null} retry={ongoing.reload} />
      {pages.data?.length === 0 && <p className="muted">No status pages yet.</p>}
      <ul className="rows">
        {pages.data?.map(({ id, title, domain, ...rest }) => (
          <li key={id}>
            <div className="grow">
              <b>
                <bdi>{title}</bdi>
              </b>{' '}
              <VisibilityTag page={rest} /> <ClientTag id={rest.client} />
              <p>
                <a href={served(pagePath({ id, ...rest }))}>{served(pagePath({ id, ...rest }))}</a>
                {domain !== undefined && (
                  <>
                    {' '}
                    · <a href={`https://${domain}/`}>{domain}</a>
                  </>
                )}
              </p>
            </div>
            {mayWrite && <PageButtons id={id} onEdit={setDraft} onGone={done} />}
            {ongoing.data !== null && (
              <Ongoing
                page={id}
                incidents={ongoing.data.data.filter(({ page }) => page === id)}
                onPosted={ongoing.reload}
              />
            )}
          </li>
        ))}
      </ul>
      {mayWrite && draft === null && (
        <div className="actions">
          <Link to={paths.newStatusPage} className="button primary">
            Create status page
          </Link>
          <button type="button" onClick={() => setDraft({ id: null, etag: null, text: '' })}>
            New status page (YAML)
          </button>
        </div>
      )}
      {draft !== null && (
        <YamlForm
          key={draft.id}
          label={draft.id === null ? 'New page (YAML)' : `${draft.id} (YAML)`}
          hint="Without draft: true it is published as soon as it is saved, at /status/ and the id."
          text={draft.text}
          version={draft.etag}
          example={EXAMPLE}
          action="Save page"
          save={(written) => save(draft, written).then(done)}
          onCancel={() => setDraft(null)}
        />
      )}
    </Section>
  );
}

interface ButtonsProps {
  readonly id: string;
  readonly onEdit: (draft: Draft) => void;
  readonly onGone: () => void;
}

function PageButtons({ id, onEdit, onGone }: ButtonsProps) {
  return (
    <div className="actions">
      <Link to={paths.statusPage(id)} className="button" aria-label={`Edit ${id}`}>
        Edit
      </Link>
      <ActionButton aria-label={`YAML of ${id}`} work={async () => onEdit(await readDraft(id))}>
        YAML
      </ActionButton>
      <ActionButton
        className="danger"
        aria-label={`Delete ${id}`}
        work={() => remove(route('/v1/status-pages/{id}', { id })).then(onGone)}
      >
        Delete
      </ActionButton>
    </div>
  );
}

async function readDraft(id: string): Promise<Draft> {
  const { yamlOf } = await loadFileFormat();
  const { value, etag } = await getVersioned(route('/v1/status-pages/{id}', { id }));
  return { id, etag, text: yamlOf(value) };
}

/** A conditional request, so that concurrent changes are not overwritten. */
async function save({ id, etag }: Draft, page: Fields): Promise<void> {
  const named = typeof page['id'] === 'string' ? page['id'] : '';
  if (named === '') throw new Error('It needs an id, such as id: shop');
  if (id !== null && named !== id) {
    throw new Error(`The id ${id} can’t be changed: create a new page and delete this one`);
  }
  await putVersioned(route('/v1/status-pages/{id}', { id: named }), page, etag);
}
