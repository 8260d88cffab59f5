/** How a monitor is set up, and how that has changed. */
import { route } from '@trustmonitor/client';
import { isProbed, type MonitorResource } from '@trustmonitor/protocol';
import { reloadAll } from '../api/resource.ts';
import { ChangeList } from '../changes/history.tsx';
import { Section } from '../parts/basics.tsx';
import { useMay } from '../session.tsx';
import { PublicPlaces } from '../status-pages/public-places.tsx';
import { MonitorAssertions } from './assertions.tsx';
import { Configuration } from './configuration.tsx';
import { Judgements } from './judgements.tsx';
import { MonitorTeam } from './team.tsx';

interface SettingsProps {
  readonly monitor: MonitorResource;
  readonly hasRegions: boolean;
}

export function MonitorSettings({ monitor, hasRegions }: SettingsProps) {
  return (
    <div className="columns">
      <div>
        <Section title="Configuration">
          <Configuration monitor={monitor} hasRegions={hasRegions} />
          <MonitorTeam monitor={monitor} />
          <PublicPlaces monitor={monitor} />
        </Section>
        {isProbed(monitor.check) && <MonitorAssertions monitor={monitor} />}
        <Judgements monitor={monitor} />
      </div>
      <MonitorChanges monitor={monitor} title="Changes" />
    </div>
  );
}

interface ChangesProps extends Pick<SettingsProps, 'monitor'> {
  readonly title: string;
  readonly pageSize?: number;
}

export function MonitorChanges({ monitor, title, ...paging }: ChangesProps) {
  return (
    <Section title={title}>
      <ChangeList
        path={route('/v1/monitors/{id}', { id: monitor.id })}
        mayRestore={useMay('monitors:write', monitor)}
        version={monitor.revision}
        owner={monitor.owner}
        onRestored={reloadAll}
        {...paging}
      />
    </Section>
  );
}
