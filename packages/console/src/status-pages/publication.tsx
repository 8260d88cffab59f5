/** Says what saving a status page would publish, as the server works it out. */
import type { PagePublication, StatusPage } from '@trustmonitor/protocol';
import { Unchecked, write } from '../api/client.ts';
import { useLastSeen, useRead } from '../api/resource.ts';
import { RevealedByMonitors } from '../evidence/revealed.tsx';
import { plural } from '../model/words.ts';
import { Section } from '../parts/basics.tsx';
import { useSettled } from '../parts/settled.ts';

const MOST_NAMED = 20;

/** Only what decides the answer, so that a half-typed title or colour is no fault. `id` is null for a new page. */
function writeQuestion(id: string | null, page: StatusPage): string {
  const { client, groups, access, listed, evidence } = page;
  const selectors = groups.flatMap(({ select }) => select ?? []);
  return JSON.stringify({ id: id ?? undefined, client, selectors, access, listed, evidence });
}

const ask = (question: string): Promise<PagePublication> =>
  write('POST', '/v1/public-monitors', new Unchecked(JSON.parse(question)));

export const readPublication = (page: StatusPage): Promise<PagePublication> =>
  ask(writeQuestion(page.id, page));

export function usePublication(id: string | null, page: StatusPage) {
  const question = useSettled(writeQuestion(id, page));
  const read = useRead(`publication ${question}`, () => ask(question), { isCached: false });
  return { ...read, data: useLastSeen(read) };
}

interface Props {
  readonly page: StatusPage;
  readonly publication: ReturnType<typeof usePublication>;
}

export function Publication({ page, publication: { data, error } }: Props) {
  if (error !== null)
    return <p className="warn">Can’t tell what saving would publish: {error.message}</p>;
  const { shown = [], revealed = [] } = data ?? {};
  const isDraft = page.draft === true;
  const describe = (hasPast: boolean, how: string) => {
    const names = shown
      .filter((one) => one.hasPast === hasPast)
      .map(({ id, name }) => page.names?.[id] ?? name);
    const more = names.length - MOST_NAMED;
    const list = [...names.slice(0, MOST_NAMED), ...(more > 0 ? [plural(more, 'other')] : [])];
    const verb = isDraft ? 'Publishing' : 'Saving';
    return (
      names.length > 0 && `${verb} shows visitors these monitors, ${how}: ${list.join(', ')}. `
    );
  };
  return (
    <>
      {revealed.length > 0 && (
        <Section title="What the evidence reveals">
          <RevealedByMonitors monitors={revealed} />
        </Section>
      )}
      {(isDraft || shown.length > 0) && (
        <p className="public-note">
          {isDraft && 'This is a draft: only your team can see it. '}
          {describe(true, 'with their past incidents')}
          {describe(false, 'without their time with other clients')}
        </p>
      )}
    </>
  );
}
