/** The demo's tour: one button breaks the shop, and leads to its incident and from there to the proof. */
import { route } from '@trustmonitor/client';
import type { IncidentResource } from '@trustmonitor/protocol';
import { useEffect, useState, type ReactNode } from 'react';
import { write } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { Link, navigate } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Icon } from '../parts/icon.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';

/** Created by `npm start`. */
export const DEMO_SHOP = 'demo-shop';

function Step({ text, children }: { readonly text: string; readonly children: ReactNode }) {
  return (
    <aside className="tour" aria-label="Demo">
      <p className="grow" role="status">
        {text}
      </p>
      <div className="actions">{children}</div>
    </aside>
  );
}

/** For the overview of a server that has the demo's shop. */
export function TourStart() {
  const [isBroken, setBroken] = useState(false);
  const shop = useResource(route('/v1/monitors/{id}', { id: DEMO_SHOP }), {
    on: ({ type }) => type.startsWith('incident.'),
    everyMs: isBroken ? 1_000 : 30_000,
  }).data;
  const incident = shop?.openIncident ?? null;
  useEffect(() => {
    if (isBroken && incident !== null) navigate(paths.incident(incident));
  }, [isBroken, incident]);
  const breakShop = () => write('POST', '/v1/demo/break', undefined).then(() => setBroken(true));
  if (!useMay('monitors:write') || shop?.enabled !== true || incident !== null) return null;
  return (
    <Step
      text={
        isBroken
          ? 'The shop answers 503. The regions are confirming it, which takes about ten seconds…'
          : 'This demo watches a shop. See what happens when it fails.'
      }
    >
      <ActionButton className="primary" disabled={isBroken} work={breakShop}>
        Break the shop
      </ActionButton>
    </Step>
  );
}

/** For the page of an incident of the demo's shop. */
export function TourIncident({ incident }: { readonly incident: IncidentResource }) {
  const [isRestored, setRestored] = useState(false);
  const mayRestore = useMay('monitors:write') && incident.state === 'open';
  const restore = () => write('POST', '/v1/demo/restore', undefined).then(() => setRestored(true));
  const open = isRestored
    ? 'The shop answers again. The regions are confirming the recovery…'
    : 'The regions agree, so this alert fired. They signed what they saw, and anyone can verify it.';
  return (
    <Step text={incident.state === 'open' ? open : 'The shop is back. The recovery is signed too.'}>
      <Link to={paths.evidence(incident.id)} className="button primary">
        <Icon name="seal" /> Verify the proof
      </Link>
      {mayRestore && (
        <ActionButton disabled={isRestored} work={restore}>
          Restore the shop
        </ActionButton>
      )}
    </Step>
  );
}
