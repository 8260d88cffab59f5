/** The head of the monitor page: its state, what holds back its alerts, and its actions. */
import {
  checkKindOf,
  decodeCheck,
  isForbiddenReason,
  cleanText,
  isProbed,
  targetOf,
  type MonitorResource,
  type SilenceResource,
} from '@trustmonitor/protocol';
import { endSilence } from '../api/actions.ts';
import { silenceOf, useOpenSilences } from '../api/overview.ts';
import { useRegions } from '../api/regions.ts';
import { reloadAll } from '../api/resource.ts';
import { SecondOpinion } from '../incidents/second-opinion.tsx';
import { QuietButton } from '../maintenance/quiet-button.tsx';
import { stateOf } from '../model/monitor-filter-and-sort.ts';
import { duration } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { AlertTags } from '../parts/alert-tags.tsx';
import { PageHead } from '../parts/basics.tsx';
import { DemoLimit } from '../demo/end-button.tsx';
import { Logo } from '../parts/icon.tsx';
import { StatusBadge } from '../parts/mark.tsx';
import { Ago, In, Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { TuneIfNoisy } from '../what-if/tune-button.tsx';
import { MonitorActions } from './actions.tsx';
import { CheckNowButton, CheckNowOutcome, useCheckNow } from './check-now.tsx';
import { expectation } from './heartbeat.tsx';

interface HeadProps {
  readonly monitor: MonitorResource;
}

export function MonitorHead({ monitor }: HeadProps) {
  const mayWrite = useMay('monitors:write', monitor);
  const { id, name, group } = monitor;
  const checking = useCheckNow(monitor);
  const quiet = { subject: { selector: { monitors: [id] }, name }, monitor };
  const silences = useOpenSilences();
  const silence = silenceOf({ ...monitor, monitor: monitor.id }, silences.data ?? []);
  return (
    <PageHead
      isWide
      over={
        <>
          <Link to={paths.overview}>Monitors</Link>
          {group !== null && (
            <>
              {' '}
              / <Link to={paths.monitorGroup(group)}>{group}</Link>
            </>
          )}
        </>
      }
      title={
        <>
          <bdi>{monitor.name}</bdi> <StatusBadge tone={stateOf(monitor)} />
          <AlertTags isFlapping={monitor.flapping !== null} silence={silence} />
        </>
      }
      lead={
        <>
          <Situation monitor={monitor} silence={silence} />
          <CheckNowOutcome checking={checking} />
        </>
      }
      actions={
        <>
          {mayWrite && monitor.enabled && isProbed(monitor.check) && (
            <CheckNowButton checking={checking} />
          )}
          <QuietButton kind="silence" {...quiet} />
          <QuietButton kind="maintenance" {...quiet} />
          <TuneIfNoisy monitor={monitor} />
          {mayWrite && <MonitorActions monitor={monitor} />}
        </>
      }
    />
  );
}

interface SituationProps extends HeadProps {
  readonly silence: SilenceResource | null;
}

function Situation({ monitor, silence }: SituationProps) {
  const { check, inMaintenance, openAnomalies } = monitor;
  const decoded = decodeCheck(check);
  // On one machine, this would be said of every monitor. The Regions page offers the second opinion.
  const isAlone = useRegions().length > 1 && monitor.unconfirmed && monitor.unable === undefined;
  return (
    <>
      {monitor.unknownReason !== undefined && monitor.unable === undefined && (
        <p className="warn">
          No verdict, so an outage would go unnoticed: <bdi>{monitor.unknownReason}</bdi>
        </p>
      )}
      {isForbiddenReason(monitor.unknownReason ?? '') && <DemoLimit />}
      <p>
        <Logo type={checkKindOf(check).type} />{' '}
        {decoded.type === 'heartbeat' ? (
          `Expected ${expectation(decoded)}`
        ) : (
          <bdi>{cleanText(targetOf(check))}</bdi>
        )}
        {isProbed(check) && ` · every ${duration(monitor.intervalMs)}`}
        {isProbed(check) && monitor.lastRoundAt !== null && (
          <>
            {' '}
            · last check <Ago at={monitor.lastRoundAt} />
          </>
        )}
      </p>
      {monitor.flapping !== null && (
        <p className="warn">
          Flapping since <Moment at={monitor.flapping.since} show="clock" />: your team is notified
          of a state that lasts 90 seconds, and subscribers of an outage that lasts five minutes.
        </p>
      )}
      {silence !== null && <Silenced monitor={monitor} silence={silence} />}
      {inMaintenance !== null && (
        <p>
          In maintenance until <Moment at={inMaintenance.until} /> (
          <In at={inMaintenance.until} />
          ): <bdi>{inMaintenance.reason}</bdi>. <Link to={paths.maintenance}>View maintenance</Link>
        </p>
      )}
      {openAnomalies.map(({ summary, since }) => (
        <p key={summary}>
          Unusual since <Moment at={since} show="clock" />: {summary}
        </p>
      ))}
      {monitor.unable !== undefined && <p>{monitor.unable}</p>}
      {isProbed(check) && isAlone && (
        <p>
          Checked from one location only: failures are not cross-checked.{' '}
          <Link to={paths.regions}>Get a second opinion</Link>
        </p>
      )}
      {monitor.secondOpinion && <SecondOpinion opinion={monitor.secondOpinion} />}
    </>
  );
}

function Silenced({ monitor, silence }: HeadProps & { readonly silence: SilenceResource }) {
  const mayEnd = useMay('incidents:write', monitor);
  const { until, reason } = silence;
  return (
    <div className="actions">
      <p className="warn">
        No notifications until <Moment at={until} /> (<In at={until} />
        ): <bdi>{reason}</bdi>
      </p>
      {mayEnd && (
        <ActionButton work={() => endSilence(silence, reloadAll)}>End silence</ActionButton>
      )}
    </div>
  );
}
