/** The screenshots and page logs of an incident: for its team, and by choice for the readers of its proof. */
import { checkKindOf, CaptureList, Sha256Hex, Strict, Uuid7 } from '@trustmonitor/protocol';
import Type from 'typebox';
import { findOpenLink } from '../../publishing/reports/other-clients.ts';
import { ofOwner } from '../http/access/teams.ts';
import { PUBLIC_PAGE, secured } from '../http/browser.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { selectIncident } from '../../platform/store/incidents.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { loadCaptures } from '../../history/screenshots/signed.ts';

const Path = Strict({ id: Uuid7 });
const JPEG = 'image/jpeg';

const teams = ofOwner('incident', async (db, id) => (await selectIncident(db, id))?.monitor);

export function captureRoutes(app: Router, { database, clock }: ApiContext): void {
  const api = endpoints(app, 'incidents');

  api.get('/v1/incidents/:id/captures', {
    scope: 'incidents:read',
    teams,
    summary: 'List what each region’s browser saw when the incident opened',
    params: Path,
    response: { 200: CaptureList },
    handler: async ({ params: { id } }) => {
      found(await selectIncident(database, id), `incident ${id}`);
      const captures = await loadCaptures(database, id);
      return {
        items: captures.map(({ result, screenshot, log }) => ({ result, screenshot, log })),
      };
    },
  });

  api.get('/v1/incidents/:id/screenshots/:sha256', {
    scope: 'incidents:read',
    teams,
    summary: 'Download a screenshot by the digest that its vote signs',
    params: Strict({ id: Uuid7, sha256: Sha256Hex }),
    response: {
      200: { description: 'The picture', content: { [JPEG]: { schema: Type.Unknown() } } },
    },
    handler: async ({ params: { id, sha256 } }, reply) => {
      const captures = await loadCaptures(database, id);
      const picture = captures.find(({ screenshot }) => screenshot === sha256)?.picture ?? null;
      const bytes = found(picture, `screenshot ${sha256}`);
      return secured(reply, "default-src 'none'").type(JPEG).send(bytes);
    },
  });

  // The monitor's present setting decides, so that changing it withdraws the pictures.
  const options = { ...PUBLIC_PAGE, schema: { hide: true, params: Path } };
  app.get('/proof/:id/screenshots', options, async ({ params: { id } }, reply) => {
    found(await findOpenLink(database, id, clock()), 'evidence at this address');
    const incident = await selectIncident(database, id);
    const check = (await selectMonitor(database, incident?.monitor ?? ''))?.definition.check;
    const isPublic =
      check !== undefined && checkKindOf(check).publishesScreenshots?.(check) === true;
    const captures = isPublic ? await loadCaptures(database, id) : [];
    reply.header('cache-control', 'no-cache');
    return captures.flatMap(({ picture }) => picture?.toString('base64') ?? []);
  });
}
