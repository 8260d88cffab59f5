/** Posts a status update on a measured or declared incident, starting from a template. */
import { route } from '@trustmonitor/client';
import type { AffectedClient, OngoingIncident, UpdatePhase } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { useFirstPage, useResource } from '../api/resource.ts';
import { Link } from '../navigation.tsx';
import { Choice } from '../parts/basics.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { paths } from '../routes.ts';
import { useEntries } from './entries.ts';
import { PROGRESS } from './labels.ts';
import { MarkdownArea } from './markdown.tsx';
import { showToast } from '../model/toast.ts';

const TEMPLATES: Readonly<Partial<Record<UpdatePhase, string>>> = {
  investigating: 'We are looking into this problem.',
  identified: 'We know the cause and are working on a fix.',
  monitoring: 'A fix is in place and we are watching the results.',
  resolved: 'This incident is over.',
};

interface PostProps {
  readonly incident: string;
  /** A declared incident is always on its page. */
  readonly isDeclared?: boolean;
  /** The phase to begin with, instead of the current one. Null is for an announcement, which has none. */
  readonly phase?: UpdatePhase | null;
  readonly onDone: () => void;
}

export function PostUpdate({ incident, isDeclared = false, phase: first, onDone }: PostProps) {
  const form = useUnsaved<{ text: string | null; phase?: UpdatePhase }>(
    `update ${incident} ${first}`,
    { text: null },
  );
  const chosen = form.values.phase ?? first;
  const close = (): void => {
    form.reset();
    onDone();
  };
  const { data } = useResource(route('/v1/status-updates', { incident, group: true }));
  const current = data?.updates.findLast(
    (one) => one.phase !== null && one.phase !== 'postmortem',
  )?.phase;
  const phase = chosen === undefined ? (current ?? 'investigating') : chosen;
  const template = (phase && TEMPLATES[phase]) ?? '';
  const text = form.values.text ?? template;
  const pages = useFirstPage(route('/v1/status-pages', { limit: 1 }));
  const hasPage = pages.data?.length !== 0;
  const audience = useEntries(isDeclared ? null : incident).data;
  const published = audience?.data.filter(({ draft }) => draft !== true);
  const entries = published?.filter(({ reached }) => reached);
  const waiting = listWaiting(published ?? [], audience?.clients ?? []);
  const submit = async (): Promise<void> => {
    await write('POST', '/v1/status-updates', { incident, text, ...(phase && { phase }) });
    showToast(hasPage && entries?.length !== 0 ? 'Update posted.' : 'Update saved.');
    close();
  };
  return (
    <ActionForm className="post-update" work={submit}>
      {form.notice}
      {phase !== null && (
        <Choice
          label="Phase"
          value={phase}
          options={PROGRESS}
          onValue={(next) => form.change({ phase: next })}
        />
      )}
      <MarkdownArea
        label="Status update"
        hint={
          hasPage ? (
            describeAudience(entries)
          ) : (
            <>
              There is no status page yet to show it.{' '}
              <Link to={paths.newStatusPage}>Create one</Link>
            </>
          )
        }
        value={text}
        onValue={form.field('text').onValue}
        required
      />
      {waiting.length > 0 && (
        <p className="warn">
          No update yet for <bdi>{waiting.join(', ')}</bdi>, whom this one does not reach.{' '}
          <Link to={paths.group(incident)}>Open incident group</Link>
        </p>
      )}
      <div className="actions">
        <Submit>Publish</Submit>
        <Cancel onClick={close} />
      </div>
    </ActionForm>
  );
}

/** The clients, and the pages of no client, that have no update and will not get this one. */
function listWaiting(entries: readonly OngoingIncident[], clients: readonly AffectedClient[]) {
  const pages = entries.flatMap(({ client, page, pageTitle = page, ...rest }) =>
    client === undefined ? { ...rest, name: pageTitle } : [],
  );
  const waiting = [...clients, ...pages].filter(
    ({ reached, updates }) => !reached && updates === 0,
  );
  return [...new Set(waiting.map(({ name }) => name))];
}

/** `entries` is undefined where they are not known. */
function describeAudience(entries: readonly OngoingIncident[] | undefined): string {
  if (entries?.length === 0)
    return 'None of your status pages shows this incident now. Reports use the update as its cause.';
  const titles = new Set(
    entries?.map(({ page, pageTitle = page }) => pageTitle) ?? ['status pages'],
  );
  return `Markdown. Shown on ${[...titles].join(', ')} without your name. Subscribers get it after two minutes.`;
}
