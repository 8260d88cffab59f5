/** `trustmonitor incidents` */
import { route } from '@trustmonitor/client';
import {
  isAboutUsers,
  describeGroupReason,
  describeHold,
  describeUnsigned,
  Escalated,
  formatSpan,
  IncidentNoteResource,
  plannedLength,
  ProofLinkResource,
  formatCorrection,
  type IncidentAlert,
  type IncidentDetail,
  IncidentResource,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import type { Fact } from '@trustmonitor/cli-base/output/table';
import { mentionSharedMachines } from '../../platform/output/shared-machines.ts';
import { instant, regionShare, warningText } from '@trustmonitor/cli-base/output/words';
import { incidentCommand } from './incident-command.ts';
import { formatLength, listCommand, withFilters } from './incident-list.ts';
import { groupCommand, mergeCommand, splitCommand } from './incident-groups.ts';
import { answerCommands, describeAck, type Answerable } from './acknowledgement.ts';
import { publicCommands, declaringVerbs } from '../status-pages/incident-commands.ts';
import { INCIDENT_ARGUMENT, resolveIncident } from '../../platform/input/incident-id.ts';
import { findToAcknowledge } from './firing.ts';
import { printForOthers } from '../../platform/output/link.ts';
import { markCommand, unmarkCommand } from './corrections.ts';
import { withVerbs } from '../../platform/verbs/noun.ts';

export function command(context: Context): Command {
  const incidents = withVerbs(withFilters(new Command('incidents')), {
    list: listCommand(context),
    show: showCommand(context),
    ...declaringVerbs(context),
  });
  // The help teaches those of `alerts`. The manual of 0.11.0 has these too.
  for (const one of answerCommands(context, INCIDENTS)) incidents.addCommand(one, { hidden: true });
  incidents
    .addCommand(groupCommand(context))
    .addCommand(mergeCommand(context))
    .addCommand(splitCommand(context))
    .addCommand(noteCommand(context))
    .addCommand(shareCommand(context))
    .addCommand(resolveCommand(context))
    .addCommand(markCommand(context))
    .addCommand(unmarkCommand(context));
  for (const one of publicCommands(context)) incidents.addCommand(one);
  return incidents;
}

function showCommand(context: Context): Command {
  return incidentCommand('show', context, async (api, id, { json }) => {
    const incident = await api.incident(id);
    if (json === true) context.terminal.json(incident);
    else printIncident(incident, context);
    if (json !== true) await mentionSharedMachines(api, context.terminal, incident.regions);
  }).description('show one incident and its signed records');
}

const INCIDENTS: Answerable = {
  noun: 'an incident',
  argument: INCIDENT_ARGUMENT,
  groupOption: ['--incident-group', 'include the other open incidents of its incident group'],
  find: (api, given) => findToAcknowledge(api, 'incident', given, resolveIncident),
  name: ({ id, group }) => (group ? `The group of incident ${id}` : `Incident ${id}`),
  async acknowledge(api, id, body) {
    const json = await api.post(
      route('/v1/incidents/{id}/ack', { id }),
      IncidentNoteResource,
      body,
    );
    return { json, ack: { ...json, by: json.actor } };
  },
  async unacknowledge(api, target) {
    await api.delete(route('/v1/incidents/{id}/ack', target));
    const json = await api.incident(target.id);
    return { json, isOpen: json.state === 'open' || Boolean(target.group && json.group?.open) };
  },
  escalate: (api, target) =>
    api.post(route('/v1/incidents/{id}/escalate', target), Escalated, undefined),
};

function noteCommand(context: Context): Command {
  return incidentCommand('note', context, async (api, id, options, note = '') => {
    const body = { note, public: options.public === true };
    const added = await api.post(
      route('/v1/incidents/{id}/notes', { id }),
      IncidentNoteResource,
      body,
    );
    const where = added.public ? 'and on its public status pages' : 'for those signed in';
    if (options.json === true) context.terminal.json(added);
    else context.terminal.say(`The note is in the timeline of ${id}, ${where}.`);
  })
    .description('add a note to an incident, for colleagues or for the public')
    .argument('<text>', 'the note')
    .option('--public', 'show it on the status pages of the monitor; see also `incidents update`');
}

function shareCommand(context: Context): Command {
  return incidentCommand('share', context, async (api, id, { json, stop }) => {
    const path = route('/v1/incidents/{id}/proof-link', { id });
    if (stop === true) {
      await api.delete(path);
      context.terminal.say(`The evidence of ${id} is no longer shared.`);
      return;
    }
    if (json !== true) {
      context.terminal.say("The link makes the monitor's address public. --stop disables it.");
    }
    const link = await api.put(path, ProofLinkResource, undefined);
    if (json === true) context.terminal.json(link);
    else printForOthers(link.url, context.terminal);
  })
    .description('share the evidence of an incident as a link')
    .option('--stop', 'stop sharing it and disable the link')
    .addHelpText(
      'after',
      `
Anyone with the link sees the monitor's address, the regions and their votes.
The page verifies the evidence in the visitor's browser.`,
    );
}

function resolveCommand(context: Context): Command {
  return incidentCommand('resolve', context, async (api, id, { json, reason = '' }) => {
    const resolved = await api.post(route('/v1/incidents/{id}/resolve', { id }), IncidentResource, {
      reason,
    });
    if (json === true) context.terminal.json(resolved);
    else context.terminal.say(`Incident ${id} of ${resolved.monitor} is resolved.`);
  })
    .description('resolve an incident manually, with a signed reason')
    .requiredOption('--reason <text>', 'reason; part of the public, signed record')
    .addHelpText(
      'after',
      `
Incidents are resolved by the regions' votes. Resolve manually only those that no vote
will end: the monitor was disabled or deleted. A monitor that is still watched
and still fails opens another incident as soon as that is confirmed.

Example:
  $ trustmonitor incidents resolve latest --reason "service retired on 1 May"`,
    );
}

function describeState({ state, planned, unobservedFrom }: IncidentDetail): Fact {
  const name = 'State';
  if (unobservedFrom) return { name, text: `no longer observed from ${unobservedFrom.join(', ')}` };
  if (planned === true) return { name, text: `${state}, planned` };
  return { name, text: state, colour: state === 'open' ? 'red' : 'green' };
}

/** What its length leaves out, or cannot prove. */
function lengthFacts(incident: IncidentDetail): Fact[] {
  const { unobservedMs, unsigned } = incident;
  const plannedMs = plannedLength(incident);
  return Object.entries({
    Planned: plannedMs > 0 && `${formatSpan(plannedMs)} more before that, in maintenance`,
    'Not observed':
      unobservedMs !== undefined && `${formatSpan(unobservedMs)} more, which is not counted`,
    Evidence: unsigned !== undefined && describeUnsigned(unsigned),
  }).flatMap(([name, text]) => (text === false ? [] : { name, text }));
}

function printIncident(incident: IncidentDetail, context: Context): void {
  const { terminal, settings } = context;
  const { id, kind, regionsDown, maintenance, group, acknowledged: ack } = incident;
  const end = incident.endedAt;
  const span = formatLength(incident, Date.now());
  const facts: Fact[] = [
    { name: 'Incident', text: id },
    { name: 'Monitor', text: `${incident.monitorName} (${incident.monitor})` },
    { name: 'Target', text: incident.target },
    describeState(incident),
    ...correctionFacts(incident),
    ...(maintenance
      ? [
          {
            name: 'Maintenance',
            text: `${maintenance.reason}, until ${instant(maintenance.until)}`,
          },
        ]
      : []),
    { name: 'Verdict', text: `${kind}: ${incident.reason}` },
    ...((incident.cause ?? null) === null ? [] : [{ name: 'Cause', text: incident.cause ?? '' }]),
    ...((incident.users ?? null) === null ? [] : [{ name: 'Users', text: incident.users ?? '' }]),
    {
      name: 'Seen by',
      text: `${regionShare(regionsDown.length, incident.regions.length)}: ${regionsDown.join(', ')}`,
    },
    ...secondOpinionFacts(incident),
    ...(group
      ? [{ name: 'Group', text: `${group.size} incidents; ${describeGroupReason(group)}` }]
      : []),
    { name: 'Began', text: instant(incident.beganAt) },
    ...(ack ? [{ name: 'Acknowledged', text: describeAck(ack.by, ack.until) }] : []),
    {
      name: 'Ended',
      text: end === null ? `not yet, for ${span}` : `${instant(end)}, after an outage of ${span}`,
    },
    ...lengthFacts(incident),
  ];
  terminal.facts(facts);
  terminal.print('');
  terminal.table(incident.records, [
    { title: 'SIGNED RECORD', cell: ({ step }) => step },
    { title: 'AT', cell: ({ recordedAt }) => instant(recordedAt) },
    { title: 'SHA-256', cell: ({ digest }) => digest },
  ]);
  printAlerts(incident.alerts, context);
  const { warnings = [] } = incident;
  const findings = (incident.findings ?? []).filter((one) => !isAboutUsers(one));
  if (findings.length > 0) {
    const lines = findings.map(({ region, code, detail }) => ({
      name: region ?? code,
      text: detail,
    }));
    terminal.print('\nAdditional findings:');
    terminal.facts(lines);
  }
  if (warnings.length > 0) {
    const lines = warnings.map((one) => ({ name: one.region, text: warningText(one) }));
    terminal.print('');
    terminal.facts(lines);
  }
  terminal.say(
    `\nDownload the evidence with: ${settings.commandName} evidence ${id} > evidence.json`,
  );
}

/** Who was notified, and what holds the others back. */
export function printAlerts(alerts: readonly IncidentAlert[], { terminal }: Context): void {
  if (alerts.length === 0) return;
  terminal.print('');
  terminal.table(alerts, [
    { title: 'CHANNEL', cell: ({ channel, channelName }) => channelName ?? channel },
    {
      title: 'FIRST',
      cell: ({ firstToldAt }) => (firstToldAt === null ? 'not notified' : instant(firstToldAt)),
    },
    { title: 'LAST', cell: ({ lastToldAt }) => (lastToldAt === null ? '' : instant(lastToldAt)) },
    { title: 'HELD BY', cell: heldWords },
  ]);
  for (const { channel, channelName = channel, delivery } of alerts) {
    if (delivery === undefined || delivery.state === 'delivered') continue;
    const name = delivery.state === 'pending' ? 'Not delivered yet' : 'Not delivered';
    terminal.facts([{ name, text: [channelName, delivery.lastError ?? []].flat().join(': ') }]);
  }
}

/** `silence by ada: we are moving, until 2026-01-31 12:00:00Z` */
function heldWords({ held, heldBefore }: IncidentAlert): string {
  if (held === null) return heldBefore ? `earlier: ${describeHold(heldBefore)}` : '';
  return describeHold(held) + (held.until === null ? '' : `, until ${instant(held.until)}`);
}

function secondOpinionFacts({ secondOpinion }: IncidentDetail): Fact[] {
  if (secondOpinion === undefined) return [];
  return [
    { name: 'Second opinion', text: secondOpinion.summary },
    ...secondOpinion.relayed.map(({ group, vote, measurement }) => ({
      name: 'Relayed',
      text: `${vote} from ${group}, unsigned, measurement ${measurement}`,
    })),
  ];
}

const correctionFacts = ({ corrections = [] }: IncidentDetail): Fact[] =>
  corrections.map((one) => ({
    name: 'Correction',
    text: `${instant(one.at)}, ${formatCorrection(one)}`,
  }));
