/**
 * Proof links: created and revoked with write access to incidents, and readable by anyone with the
 * link.
 */
import { readProofPage } from '@trustmonitor/evidence/node';
import { ProofLinkResource, Strict, Uuid7 } from '@trustmonitor/protocol';
import { bundleOf } from '../../../history/evidence/evidence.ts';
import { placeNamed } from '../../../fleet/regions/places.ts';
import { selectRegionLocations } from '../../../fleet/regions/region-locations-table.ts';
import { aboutIncident } from '../../../publishing/status-pages/about-proof.ts';
import { selectIncident } from '../../../platform/store/incidents.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { noEvidence } from '../../../alerting/incidents/no-evidence.ts';
import { shareProof, withdrawProof } from '../../../alerting/incidents/share-proof.ts';
import { showProofLink } from './show.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import { PUBLIC_PAGE, sendStandalonePage } from '../../http/browser.ts';
import { ofIncident } from './limits.ts';
import { findOpenLink, requireShareable } from '../../../publishing/reports/other-clients.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

const Path = Strict({ id: Uuid7 });

export function proofLinkRoutes(app: Router, context: ApiContext): void {
  const { database, settings, clock } = context;
  const api = endpoints(app, 'incidents');

  api.put('/v1/incidents/:id/proof-link', {
    scope: 'incidents:write',
    teams: ofIncident,
    summary: 'Share the evidence of an incident: anyone who has the link sees it, verified',
    params: Path,
    response: { 200: ProofLinkResource },
    handler: async ({ params: { id }, actor }) => {
      await requireShareable(database, id, clock());
      return showProofLink(id, await shareProof(database, id, actor), settings.publicUrl);
    },
  });

  api.delete('/v1/incidents/:id/proof-link', {
    scope: 'incidents:write',
    teams: ofIncident,
    summary: 'Stop sharing the evidence of an incident, and disable its link',
    params: Path,
    review: () =>
      describeAct('Disable', 'link', null, [
        'People who have it cannot open the evidence any more. Files that they have downloaded stay valid.',
      ]),
    handler: ({ params: { id }, actor }) => withdrawProof(database, id, actor),
  });

  publicRoutes(app, context);
}

/** The page's resources are below its path, so it works behind any prefix. */
function publicRoutes(app: Router, { database, keyRings, clock }: ApiContext): void {
  const options = { ...PUBLIC_PAGE, schema: { hide: true, params: Path } };
  const requireShared = async (id: Uuid7) =>
    found(await findOpenLink(database, id, clock()), 'evidence at this address');

  app.get('/proof/:id', options, async ({ params: { id } }, reply) => {
    const isShared = (await findOpenLink(database, id, clock())) !== null;
    return sendStandalonePage(reply.status(isShared ? 200 : 404), await readProofPage());
  });
  app.get('/proof/:id/evidence', options, async ({ params: { id } }, reply) => {
    await requireShared(id);
    const bundle = await bundleOf(database, id, keyRings);
    if (bundle === null) throw await noEvidence(database, id);
    return reply
      .type('application/json')
      .header('cache-control', 'no-cache')
      .send(Buffer.from(bundle));
  });
  app.get('/proof/:id/root', options, async ({ params: { id } }) => {
    await requireShared(id);
    return keyRings.root;
  });
  app.get('/proof/:id/about', options, async ({ params: { id } }) => {
    await requireShared(id);
    return aboutIncident(database, found(await selectIncident(database, id), 'incident'));
  });
  app.get('/proof/:id/places', options, async ({ params: { id } }) => {
    await requireShared(id);
    const regions = (await selectIncident(database, id))?.summary.regions ?? [];
    const located = await selectRegionLocations(database);
    return Object.fromEntries(
      regions.flatMap((region) => {
        const place = located.get(region) ?? placeNamed(region);
        return place === null ? [] : [[region, place]];
      }),
    );
  });
}
