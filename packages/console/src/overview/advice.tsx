/** One line of advice at a time. The browser remembers what was dismissed. */
import type { RegionResource } from '@trustmonitor/protocol';
import { useContext, useState } from 'react';
import { Link } from '../navigation.tsx';
import { describeSharedMachines } from '../parts/shared-machines.tsx';
import { paths } from '../routes.ts';
import { useMay, useSession } from '../session.tsx';
import { useResource } from '../api/resource.ts';
import { JustJoined } from './newcomer.tsx';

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

export function Advice({ regions }: { readonly regions: readonly RegionResource[] }) {
  const { needsAccount, user } = useSession();
  const own = useResource(useMay('incidents:write') && user ? '/v1/on-call/me' : null);
  const [dismissed, setDismissed] = useState(() => window.localStorage.getItem(KEY) ?? '');
  const isBeingAsked = useContext(JustJoined) !== null;
  const advice = [
    ...(needsAccount === true ? [NO_ACCOUNT] : []),
    ...describeSharedMachines(regions).map((words) => ({
      words,
      action: 'Add a region',
      to: paths.regions,
    })),
    ...(own.data?.pagedFor === 'none' && !isBeingAsked ? [NOT_PAGED] : []),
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
