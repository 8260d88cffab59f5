/** What the palette offers: pages, monitors, and the actions that the user may take. */
import {
  HOUR_MS,
  shownState,
  type DeletedMonitorResource,
  type IncidentResource,
  type MonitorUptime,
  type Scope,
  type SessionResource,
  type SilenceResource,
  type AlertResource,
} from '@trustmonitor/protocol';
import {
  acknowledge,
  acknowledgeAlert,
  endSilence,
  setPaused,
  silence,
  subjectOf,
} from '../api/actions.ts';
import { silenceOf } from '../api/overview.ts';
import { reloadAll } from '../api/resource.ts';
import { KINDS } from '../model/draft.ts';
import { groupsOf, inOrder } from '../model/monitor-filter-and-sort.ts';
import { namesOf } from '../model/selector.ts';
import type { IconName } from '../parts/icon.tsx';
import type { Tone } from '../parts/mark.tsx';
import { chooseTheme, type Theme } from '../parts/theme.tsx';
import { TEAM_PAGES, paths, routeOf } from '../routes.ts';
import { may } from '../session.tsx';
import type { Searchable } from './search.ts';
import { serverNow } from '../model/server-time.ts';

export interface Command extends Searchable {
  /** A path to open, or work to do. */
  readonly to: string | (() => Promise<void>);
  /** The button of the form to open on that page. */
  readonly button?: string;
  readonly icon?: IconName;
  readonly tone?: Tone;
  readonly scope?: Scope;
  /** Tells apart the commands of monitors and alerts with the same name. */
  readonly monitor?: string;
}

const PAGES: readonly Command[] = [
  {
    words: 'Add monitor',
    to: paths.newMonitor,
    icon: 'plus',
    aside: 'C',
    also: 'new create',
    scope: 'monitors:write',
  },
  { words: 'Monitors', to: paths.overview, icon: 'overview', also: 'overview uptime export csv' },
  { words: 'Deleted monitors', to: paths.deletedMonitors, icon: 'bin', also: 'restore undo trash' },
  { words: 'Ongoing incidents', to: `${paths.incidents}?state=open`, icon: 'incident' },
  { words: 'Incidents', to: paths.incidents, icon: 'incident', also: 'export csv' },
  { words: 'Past alerts', to: paths.pastAlerts, icon: 'warning', also: 'resolved export csv' },
  { words: 'Alerts', to: paths.alerts, icon: 'warning', also: 'warnings certificates' },
  { words: 'Review pages', to: paths.review, icon: 'report', also: 'woken night noisy export csv' },
  {
    words: 'Channels and routing',
    to: paths.notifications,
    icon: 'bell',
    also: 'alerts notifications',
  },
  {
    words: 'Alert sources',
    to: paths.sources,
    icon: 'bell',
    also: 'prometheus grafana integrations',
  },
  { words: 'Maintenance and silences', to: paths.maintenance, icon: 'maintenance' },
  { words: 'Regions and agents', to: paths.regions, icon: 'regions' },
  { words: 'SLOs', to: paths.slos, icon: 'slo', also: 'error budget' },
  { words: 'Reports', to: paths.reports, icon: 'report', also: 'uptime sla' },
  { words: 'Evidence', to: paths.proofs, icon: 'seal', also: 'proofs verify' },
  { words: 'Your fingerprint', to: paths.proofs, icon: 'seal', also: 'root key contract customer' },
  { words: 'Clients', to: paths.clients, icon: 'folder', also: 'customers agency' },
  { words: 'Traffic', to: paths.traffic, icon: 'pulse', also: 'requests golden signals' },
  { words: 'Deployments and gate', to: paths.deployments, icon: 'play' },
  { words: 'Status pages', to: paths.statusPages, icon: 'screen' },
  { words: 'Wall view', to: paths.wall, icon: 'screen' },
  {
    words: 'On call, rotations and your channels',
    to: paths.onCall,
    icon: 'phone',
    also: 'who is on duty escalations',
  },
  { words: 'People, invitations and teams', to: paths.people, icon: 'people' },
  {
    words: 'Your account and sessions',
    to: paths.account,
    icon: 'people',
    also: 'password passkey',
  },
  { words: 'Settings', to: paths.settings, icon: 'settings', also: 'tokens digest retention' },
  { words: 'Downloads', to: paths.downloads, icon: 'settings', also: 'install cli verifier' },
  {
    words: 'Diagnostics',
    to: paths.diagnostics,
    icon: 'pulse',
    also: 'system status health keys version backup',
  },
  {
    words: 'Change history',
    also: 'audit log',
    to: paths.audit,
    icon: 'report',
    scope: 'audit:read',
  },
  { words: 'Transparency log', to: paths.transparency, icon: 'log' },
];

const task = (words: string, to: string, icon: IconName, scope: Scope, also = ''): Command => ({
  words,
  to,
  button: words,
  icon,
  scope,
  also: `add new create ${also}`,
});

const TASKS: readonly Command[] = [
  task('Declare incident', paths.declare, 'incident', 'incidents:write', 'announcement'),
  task('Run a check', paths.check, 'check', 'checks:run', 'test'),
  {
    ...task('Schedule maintenance', paths.maintenance, 'maintenance', 'maintenance:write'),
    button: 'Add maintenance',
  },
  task('Import monitors', paths.import, 'download', 'monitors:write', 'uptime kuma'),
  task('Add channel', paths.newChannel, 'bell', 'channels:write', 'slack email smtp webhook'),
  task('Add rotation', paths.onCall, 'phone', 'channels:write', 'on call rota schedule'),
  task('Add override', paths.onCall, 'phone', 'incidents:write', 'on call swap shift cover'),
  {
    ...task('Add agent or region', paths.regions, 'regions', 'agents:write'),
    button: 'Add region',
  },
  task('Create status page', paths.newStatusPage, 'screen', 'pages:write'),
  task('Create SLO', paths.newSlo, 'slo', 'monitors:write'),
  {
    ...task('Create API token', paths.settings, 'settings', 'tokens:write'),
    button: 'Create token',
  },
  task('Invite a colleague', paths.people, 'people', 'admin', 'user person'),
];

const NEW_MONITORS = KINDS.map(([type, label, hint]): Command => ({
  words: `Add monitor: ${label}`,
  to: `${paths.newMonitor}?type=${type}`,
  icon: 'plus',
  scope: 'monitors:write',
  also: `new create ${type} ${hint}`,
}));

const THEMES = (['dark', 'light', 'system'] satisfies Theme[]).map((theme): Command => ({
  words: `Use ${theme} theme`,
  also: 'mode colours colors',
  icon: 'settings',
  to: () => {
    chooseTheme(theme);
    return Promise.resolve();
  },
}));

const VERBS = {
  acknowledge: ['acknowledge'],
  edit: ['edit', 'change'],
  clone: ['clone', 'copy'],
  resume: ['resume', 'enable'],
  pause: ['pause', 'disable'],
  silence: ['silence', 'mute'],
  end: ['end', 'unmute'],
};

/** With the other words of those commands. */
export const MONITOR_VERBS = [...Object.values(VERBS).flat(), 'open', 'group'];

export interface Situation {
  readonly session: SessionResource;
  readonly monitors: readonly MonitorUptime[];
  readonly incidents: readonly IncidentResource[];
  readonly silences: readonly SilenceResource[];
  /** The open ones. */
  readonly alerts?: readonly AlertResource[];
  /** The monitor whose page is open. */
  readonly here: string | null;
}

export function commandsOf(situation: Situation): Command[] {
  const { session } = situation;
  const isOffered = ({ to, scope }: Command): boolean =>
    (scope === undefined || may(session, scope)) &&
    (session.scopes.length > 0 ||
      typeof to !== 'string' ||
      TEAM_PAGES.includes(routeOf(to.replace(/\?.*/, '')).page));
  return [
    ...[...PAGES, ...TASKS, ...THEMES].filter(isOffered),
    ...(situation.alerts ?? []).flatMap(acknowledgementOf).filter(isOffered),
    ...inOrder(situation.monitors).flatMap((monitor) => commandsFor(monitor, situation)),
    ...groupsOf(situation.monitors).flatMap(({ name }) => (name === null ? [] : openGroup(name))),
    // Last, so that "redis" finds the monitor of that name first.
    ...NEW_MONITORS.filter(isOffered),
  ];
}

export const openDeleted = ({ id, name, group, target }: DeletedMonitorResource): Command => ({
  words: name,
  aside: 'deleted',
  also: `${id} ${group ?? ''} ${target}`,
  to: paths.monitor(id),
  icon: 'bin',
  monitor: id,
});

const openGroup = (name: string): Command => ({
  words: `Open group ${name}`,
  to: paths.monitorGroup(name),
  icon: 'folder',
  also: 'client',
});

function acknowledgementOf(alert: AlertResource): Command[] {
  // An incident's is among the commands of its monitor.
  if (!alert.needsAnswer || alert.record === 'incident') return [];
  return [
    {
      words: `Acknowledge ${alert.title}`,
      verbs: VERBS.acknowledge,
      subject: alert.title,
      icon: 'incident',
      scope: 'incidents:write',
      monitor: alert.id,
      to: () => acknowledgeAlert(alert).then(reloadAll),
    },
  ];
}

function commandsFor(monitor: MonitorUptime, situation: Situation): Command[] {
  const { monitor: id, name, group } = monitor;
  const common = { monitor: id, ...(group === null ? {} : { aside: group }) };
  const allows = (scope: Scope): boolean => may(situation.session, scope, { ...monitor, id });
  const actions = [
    ...(allows('monitors:write') ? editsOf(monitor) : []),
    ...(allows('incidents:write') ? responsesTo(monitor, situation) : []),
  ];
  return [
    { ...common, words: name, also: id, to: paths.monitor(id), tone: shownState(monitor) },
    ...actions.map((action) => ({
      ...common,
      ...action,
      subject: name,
      isHere: id === situation.here,
    })),
  ];
}

function editsOf(monitor: MonitorUptime): Command[] {
  const { monitor: id, name, state } = monitor;
  const turn = (action: 'pause' | 'resume') => () =>
    setPaused(subjectOf([monitor]), action, reloadAll);
  return [
    { words: `Edit ${name}`, verbs: VERBS.edit, icon: 'settings', to: paths.edit(id) },
    { words: `Clone ${name}`, verbs: VERBS.clone, icon: 'plus', to: paths.clone(id) },
    state === 'paused'
      ? { words: `Resume ${name}`, verbs: VERBS.resume, icon: 'play', to: turn('resume') }
      : { words: `Pause ${name}`, verbs: VERBS.pause, icon: 'pause', to: turn('pause') },
  ];
}

function responsesTo(monitor: MonitorUptime, { incidents, silences }: Situation): Command[] {
  const { monitor: id, name } = monitor;
  const active = silenceOf(monitor, silences);
  const quiet: Command =
    active === null
      ? {
          words: `Silence ${name} for 1 hour`,
          verbs: VERBS.silence,
          icon: 'bellOff',
          to: () => silence(subjectOf([monitor]), new Date(serverNow() + HOUR_MS), reloadAll),
        }
      : {
          words: `End silence of ${name}`,
          // It may hold other monitors too.
          aside: namesOf(active.match),
          verbs: VERBS.end,
          icon: 'bell',
          to: () => endSilence(active, reloadAll),
        };
  const open = incidents.find((one) => one.monitor === id && one.acknowledged === null);
  if (open === undefined) return [quiet];
  const to = () => acknowledge(open).then(reloadAll);
  return [{ words: `Acknowledge ${name}`, verbs: VERBS.acknowledge, icon: 'incident', to }, quiet];
}
