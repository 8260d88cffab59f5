/** For a private address, offers the regions that reach it. */
import { useState } from 'react';
import { useIsDemo } from '../api/demo.ts';
import { useRegions } from '../api/regions.ts';
import { DemoLimit } from '../demo/end-button.tsx';
import type { CheckRun } from '../model/check-run.ts';
import { buildKnock, seemsPrivate } from '../model/private-address.ts';
import { Icon } from '../parts/icon.tsx';
import type { FormProps } from './bind.ts';
import { useQuickCheck } from './quick-check.ts';

/** As many as a check can name. */
const MAX_REGIONS = 64;

interface Props extends Pick<FormProps, 'draft' | 'written' | 'onChange'> {
  /** The monitor's check from the regions that it has now. */
  readonly run: CheckRun | undefined;
}

export function ReachingRegions({ draft, written, onChange, run }: Props) {
  const online = useRegions().filter(({ alive, drain }) => alive > 0 && drain === null);
  const isDemo = useIsDemo();
  const knock = buildKnock(written);
  // The offer stays when a chosen region makes the check pass.
  const [host, setHost] = useState<string | null>(null);
  if (knock !== null && knock.host !== host && seemsPrivate(knock.host, run)) setHost(knock.host);
  const isBlocked = run?.regions.some(
    ({ attempts }) => attempts.at(-1)?.result.failure?.class === 'blocked_target',
  );
  const isAsked = knock?.host === host && (isBlocked === true || online.some((one) => one.private));
  const regions = online.slice(0, MAX_REGIONS).map(({ region }) => region);
  const checking = useQuickCheck(
    isAsked ? { ...knock, regions, quorum: 'all', timeout: '5s' } : null,
  );
  if (checking === null) return null;
  const reaching = checking.run.regions.flatMap(({ region, state }) =>
    state === 'up' ? region : [],
  );
  if (reaching.length === 0) {
    if (isDemo && isBlocked === true) return <DemoLimit />;
    const none =
      'No region reaches this address. If it is in a private network, add a private region there.';
    return (
      <p className="muted">
        {checking.isRunning
          ? 'Looking for regions that reach it…'
          : (checking.error?.message ?? none)}
      </p>
    );
  }
  const chosen = draft.regions.split(', ').filter(Boolean);
  return (
    <div className="chips" role="group" aria-label="Regions that reach it">
      <span>This address is private. Check it from</span>
      {reaching.map((region) => {
        const isOn = chosen.includes(region);
        const next = isOn ? chosen.filter((one) => one !== region) : [...chosen, region];
        return (
          <button
            key={region}
            type="button"
            className="chip"
            aria-pressed={isOn}
            onClick={() => onChange({ regions: next.join(', ') })}
          >
            <Icon name={isOn ? 'tick' : 'plus'} /> {region}
          </button>
        );
      })}
    </div>
  );
}
