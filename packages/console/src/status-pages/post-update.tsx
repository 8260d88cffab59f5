/** Posts a status update on a measured or declared incident, starting from a template. */
import { route } from '@trustmonitor/client';
import type { UpdatePhase } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { useFirstPage, useResource } from '../api/resource.ts';
import { Link } from '../navigation.tsx';
import { Choice } from '../parts/basics.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { paths } from '../routes.ts';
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
  /** The phase to begin with, instead of the current one. Null is for an announcement, which has none. */
  readonly phase?: UpdatePhase | null;
  readonly onDone: () => void;
}

export function PostUpdate({ incident, phase: first, onDone }: PostProps) {
  const form = useUnsaved<{ text: string | null; phase?: UpdatePhase }>(
    `update ${incident} ${first}`,
    { text: null },
  );
  const chosen = form.values.phase ?? first;
  const close = (): void => {
    form.reset();
    onDone();
  };
  const { data } = useResource(route('/v1/status-updates', { incident }));
  const current = data?.updates.findLast(
    (one) => one.phase !== null && one.phase !== 'postmortem',
  )?.phase;
  const phase = chosen === undefined ? (current ?? 'investigating') : chosen;
  const template = (phase && TEMPLATES[phase]) ?? '';
  const text = form.values.text ?? template;
  const pages = useFirstPage(route('/v1/status-pages', { limit: 1 }));
  const hasPage = pages.data?.length !== 0;
  const submit = async (): Promise<void> => {
    await write('POST', '/v1/status-updates', { incident, text, ...(phase && { phase }) });
    showToast(hasPage ? 'Update posted.' : 'Update saved.');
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
            'Markdown. Shown on status pages without your name. Subscribers get it after two minutes.'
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
      <div className="actions">
        <Submit>Publish</Submit>
        <Cancel onClick={close} />
      </div>
    </ActionForm>
  );
}
