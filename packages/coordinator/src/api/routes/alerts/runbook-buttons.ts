/** The pages of the console that do what a runbook's commands do. */

/** The runbook, and what the alert that linked to it is about. */
export interface Reading {
  readonly file: string;
  readonly incident: string | null;
  readonly monitor: string | null;
}

type Button = readonly [label: string, path: string];

/** Null for a command that needs a terminal. */
export function findButton(command: string, { file, incident, monitor }: Reading): Button | null {
  const [program, noun = '', verb = ''] = command.trim().split(/\s+/);
  if (program !== 'trustmonitor') return null;
  const incidents: Button = ['Show incidents', '/incidents'];
  const monitors: Button = ['Show monitors', '/'];
  const onCall: Button = ['Open On call', '/on-call'];
  const diagnostics: Button = ['Open diagnostics', '/diagnostics'];
  const buttons: Readonly<Record<string, Button>> = {
    'incidents show': incident === null ? incidents : ['Open incident', `/incidents/${incident}`],
    'alerts ack':
      incident === null ? incidents : ['Acknowledge…', `/incidents/${incident}#acknowledge`],
    incidents,
    check: ['Run check', monitor === null ? '/check' : `/check?monitor=${monitor}`],
    rounds: monitor === null ? monitors : ['Open monitor', `/monitors/${monitor}`],
    monitors,
    alerts: ['Show alerts', '/alerts'],
    warnings: ['Show warnings', '/warnings'],
    doctor: file === 'paging.gap.md' ? onCall : diagnostics,
    status: diagnostics,
    agents: ['Show agents', '/regions'],
    regions: ['Show regions', '/regions'],
    'on-call override': ['Add override', '/on-call?do=override'],
    'on-call': onCall,
    channels: ['Show channels', '/notifications'],
    slos: ['Show SLOs', '/slos'],
    sla: ['Show reports', '/reports'],
    slas: ['Show reports', '/reports'],
    dora: ['Show deployments', '/deployments'],
  };
  return buttons[`${noun} ${verb}`] ?? buttons[noun] ?? null;
}
