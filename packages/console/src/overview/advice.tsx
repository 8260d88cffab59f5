/** One line of advice at a time. The browser remembers what was dismissed. */
import type { RegionResource } from '@trustmonitor/protocol';
import { createContext, useContext, useState, type ReactElement } from 'react';
import { Link } from '../navigation.tsx';
import { describeSharedMachines } from '../parts/shared-machines.tsx';
import { paths } from '../routes.ts';
import { useMay, useSession } from '../session.tsx';
import { useResource } from '../api/resource.ts';

const KEY = 'trustmonitor.dismissed-advice';
const NO_ACCOUNT = {
  words: 'Nobody has an account yet. With one, you can sign in on any device.',
  action: 'Create your account',
  to: paths.account,
};

const NOT_PAGED = {
  words: 'Outages do not page you.',
  action: 'Choose how alerts reach you',
  to: paths.account,
};

/** Asks somebody who has just joined how alerts should reach them. It comes before any other advice. */
export const JustJoined = createContext<ReactElement | null>(null);

interface Props {
  readonly regions: readonly RegionResource[];
}

export function Advice({ regions }: Props) {
  const { data } = useResource(useSession().scopes.includes('admin') ? '/v1/recovery' : null);
  return (
    <>
      {data?.file?.isDemo === false && !data.isFinished && (
        <p className="duty-warning">
          This server is not prepared for the loss of its machine.{' '}
          <Link to={paths.recovery}>Finish set-up</Link>
        </p>
      )}
      <Dismissible regions={regions} />
    </>
  );
}

function Dismissible({ regions }: Props) {
  const { needsAccount, user } = useSession();
  const isResponder = useMay('incidents:write') && user !== undefined;
  const question = useContext(JustJoined);
  const own = useResource(isResponder && question === null ? '/v1/on-call/me' : null);
  const [dismissed, setDismissed] = useState(() => window.localStorage.getItem(KEY) ?? '');
  if (question !== null && isResponder) return question;
  const advice = [
    ...(needsAccount === true ? [NO_ACCOUNT] : []),
    ...describeSharedMachines(regions).map((words) => ({
      words,
      action: 'Add a region',
      to: paths.regions,
    })),
    ...(own.data?.pagedFor === 'none' ? [NOT_PAGED] : []),
  ].find(({ words }) => !dismissed.split('\n').includes(words));
  if (advice === undefined) return null;
  const dismiss = (): void => {
    window.localStorage.setItem(KEY, `${dismissed}\n${advice.words}`);
    setDismissed(`${dismissed}\n${advice.words}`);
  };
  return (
    <div className="advice">
      <p>
        {advice.words} <Link to={advice.to}>{advice.action}</Link>
      </p>
      <button type="button" className="quiet" aria-label="Dismiss advice" onClick={dismiss}>
        ×
      </button>
    </div>
  );
}
