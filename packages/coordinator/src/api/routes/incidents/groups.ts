/** Incident groups, each reached by any of its members: show, merge and split. */
import {
  IncidentGroupResource,
  IncidentMergeInput,
  IncidentResource,
  PostmortemDraft,
  Strict,
  Uuid7,
} from '@trustmonitor/protocol';
import { mergeIncidents, splitIncident } from '../../../notifying/routing/regroup.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import { draftWriteUp } from '../../../publishing/documents/write-up.ts';
import { reachIn } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { ofIncident } from './limits.ts';
import { loadGroup } from './show-group.ts';

const Path = Strict({ id: Uuid7 });

export function incidentGroupRoutes(app: Router, { database, clock }: ApiContext): void {
  const api = endpoints(app, 'incidents');

  api.get('/v1/incidents/:id/group', {
    scope: 'incidents:read',
    teams: ofIncident,
    summary: "Show an incident's group, with its members and the response so far",
    params: Path,
    response: { 200: IncidentGroupResource },
    handler: (request) => loadGroup(database, request.params.id, clock(), reachIn(request)),
  });

  api.get('/v1/incidents/:id/write-up', {
    scope: 'incidents:read',
    teams: ofIncident,
    summary:
      "Draft a post-mortem of an incident's group for colleagues, with who responded and when",
    params: Path,
    response: { 200: PostmortemDraft },
    handler: async (request) => {
      const group = await loadGroup(database, request.params.id, clock(), reachIn(request));
      return { text: draftWriteUp(group, clock()) };
    },
  });

  api.post('/v1/incidents/:id/merge', {
    scope: 'incidents:write',
    teams: ofIncident,
    summary: "Merge other incidents, and their groups, into an incident's group",
    params: Path,
    body: IncidentMergeInput,
    response: { 200: IncidentGroupResource },
    handler: async (request) => {
      const [{ params, body, actor }, reach] = [request, reachIn(request)];
      const ids = [params.id, ...body.incidents];
      await database.transaction((tx) => mergeIncidents(tx, { ids, reach, actor, atMs: clock() }));
      return loadGroup(database, params.id, clock(), reach);
    },
  });

  api.post('/v1/incidents/:id/split', {
    scope: 'incidents:write',
    teams: ofIncident,
    summary: 'Take an incident out of its group; if it is open, it pages for itself',
    params: Path,
    response: { 200: IncidentResource },
    handler: async (request) => {
      const [{ id }, { actor }] = [request.params, request];
      await database.transaction((tx) => splitIncident(tx, { id, actor, atMs: clock() }));
      const { members } = await loadGroup(database, id, clock(), reachIn(request));
      return found(members.find((one) => one.id === id) ?? null, `incident ${id}`);
    },
  });
}
