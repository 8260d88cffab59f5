/** `trustmonitor incidents group|merge|split` */
import { route } from '@trustmonitor/client';
import {
  describeGroupReason,
  IncidentGroupResource,
  IncidentResource,
} from '@trustmonitor/protocol';
import type { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { resolveIncident } from '../../platform/input/incident-id.ts';
import { incidentCommand } from './incident-command.ts';

export function groupCommand(context: Context): Command {
  return incidentCommand('group', context, async (api, id, { json }) => {
    const group = await api.get(route('/v1/incidents/{id}/group', { id }), IncidentGroupResource);
    if (json === true) context.terminal.json(group);
    else printGroup(group, context);
  }).description('list the incidents of the same fault, and why each belongs to it');
}

export function mergeCommand(context: Context): Command {
  return incidentCommand('merge', context, async (api, id, { json }, ...others) => {
    const incidents: string[] = [];
    for (const other of others) incidents.push(await resolveIncident(api, other));
    const group = await api.post(route('/v1/incidents/{id}/merge', { id }), IncidentGroupResource, {
      incidents,
    });
    if (json === true) context.terminal.json(group);
    else printGroup(group, context);
  })
    .description('merge incidents into one group')
    .argument('<others...>', 'the incidents to add, each with its own group');
}

export function splitCommand(context: Context): Command {
  return incidentCommand('split', context, async (api, id, { json }) => {
    const incident = await api.post(
      route('/v1/incidents/{id}/split', { id }),
      IncidentResource,
      undefined,
    );
    if (json === true) context.terminal.json(incident);
    else context.terminal.say(`Incident ${id} of ${incident.monitor} is in no group now.`);
  }).description('take an incident out of its group; it then pages for itself');
}

function printGroup({ members }: IncidentGroupResource, { terminal }: Context): void {
  terminal.table(members, [
    { title: 'INCIDENT', cell: ({ id }) => id },
    { title: 'MONITOR', cell: ({ monitor }) => monitor },
    {
      title: 'STATE',
      cell: ({ state, acknowledged }) =>
        state === 'open' && acknowledged ? 'acknowledged' : state,
    },
    { title: 'WHY', cell: ({ group }) => (group ? describeGroupReason(group) : 'it is alone') },
  ]);
}
