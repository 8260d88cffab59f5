/** The demo's tour: one button breaks the shop, and leads to its incident and from there to the proof. Another breaks it for one region. */
import { route } from '@trustmonitor/client';
import type { IncidentResource } from '@trustmonitor/protocol';
import { useEffect, useState, type ReactNode } from 'react';
import { write } from '../api/client.ts';
import { useIsDemo } from '../api/demo.ts';
import { useNamed, useRegions } from '../api/regions.ts';
import { useResource } from '../api/resource.ts';
import { Link, navigate } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Icon } from '../parts/icon.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { EndDemoButton } from './end-button.tsx';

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
  const [broken, setBroken] = useState<'everywhere' | 'once' | null>(null);
  const shop = useResource(route('/v1/monitors/{id}', { id: DEMO_SHOP }), {
    on: ({ type }) => type.startsWith('incident.') || type === 'verdict.changed',
    everyMs: broken === null ? 30_000 : 1_000,
  }).data;
  const [region, ...others] = useNamed(shop?.regions ?? [], useRegions());
  const incident = shop?.openIncident ?? null;
  const isPartial = shop?.verdict === 'partial' && broken !== 'everywhere';
  useEffect(() => {
    if (broken !== null && incident !== null) navigate(paths.incident(incident));
    if (isPartial) setBroken(null);
  }, [broken, incident, isPartial]);
  const breakShop = () =>
    write('POST', '/v1/demo/break', undefined).then(() => setBroken('everywhere'));
  const breakFor = (name: string) =>
    write('POST', route('/v1/demo/regions/{region}/break', { region: name }), undefined).then(() =>
      setBroken('once'),
    );
  if (!useMay('monitors:write') || shop === null) return null;
  if (!shop.enabled) return <TourLeave />;
  if (isPartial) {
    const text =
      'The shop fails for some of its users. One failing region is a warning, and two would page.';
    return (
      <TourBroken
        key="partial"
        text={text}
        to={paths.monitor(DEMO_SHOP)}
        label="Show the regions"
      />
    );
  }
  if (incident !== null)
    return (
      <TourBroken
        text="The demo’s shop is down."
        to={paths.incident(incident)}
        label="Show the incident"
      />
    );
  const texts = {
    everywhere:
      'The shop answers 503. The regions are confirming it, which takes about ten seconds…',
    once: `The shop answers 503 to ${region ?? 'one region'}. Confirming that takes about twenty seconds…`,
  };
  return (
    <Step
      text={
        broken === null
          ? 'This demo watches a shop. See what happens when it fails.'
          : texts[broken]
      }
    >
      <ActionButton className="primary" disabled={broken !== null} work={breakShop}>
        Break the shop
      </ActionButton>
      {region !== undefined && others.length > 0 && (
        <ActionButton disabled={broken !== null} work={() => breakFor(region)}>
          Break it for {region}
        </ActionButton>
      )}
      {broken === null && <EndDemoButton />}
    </Step>
  );
}

/** For the overview of a demo whose shop is not watched. */
export function TourLeave() {
  if (!useIsDemo()) return null;
  return (
    <Step text="The demo’s three regions share this machine, and may not check your private network.">
      <EndDemoButton />
    </Step>
  );
}

const RECOVERING = 'The shop answers again. The regions are confirming the recovery…';

interface BrokenProps {
  readonly text: string;
  readonly to: string;
  readonly label: string;
}

function TourBroken({ text, to, label }: BrokenProps) {
  const [isRestored, setRestored] = useState(false);
  const restore = () => write('POST', '/v1/demo/restore', undefined).then(() => setRestored(true));
  return (
    <Step text={isRestored ? RECOVERING : text}>
      <Link to={to} className="button primary">
        {label}
      </Link>
      <ActionButton disabled={isRestored} work={restore}>
        Restore the shop
      </ActionButton>
      <EndDemoButton />
    </Step>
  );
}

interface OutageProps {
  readonly incident: IncidentResource;
}

/** For the page of an incident of the demo's shop. */
export function TourIncident({ incident }: OutageProps) {
  const text =
    'The regions agree, so this alert fired. They signed what they saw, and anyone can verify it.';
  return (
    <OutageStep incident={incident} text={text}>
      <Link to={paths.evidence(incident.id)} className="button primary">
        <Icon name="seal" /> Verify the evidence
      </Link>
    </OutageStep>
  );
}

/** For the page of its proof, where the tour ends. */
export function TourEnd({ incident }: OutageProps) {
  const text =
    'This is the evidence that a customer would get. Try to forge it, and then end the outage.';
  return <OutageStep incident={incident} text={text} />;
}

function OutageStep({
  incident,
  text,
  children,
}: OutageProps & { readonly text: string; readonly children?: ReactNode }) {
  const [isRestored, setRestored] = useState(false);
  const mayRestore = useMay('monitors:write') && incident.state === 'open';
  const restore = () => write('POST', '/v1/demo/restore', undefined).then(() => setRestored(true));
  const open = isRestored ? RECOVERING : text;
  return (
    <Step text={incident.state === 'open' ? open : 'The shop is back. The recovery is signed too.'}>
      {children}
      {mayRestore && (
        <ActionButton
          className={children === undefined ? 'primary' : ''}
          disabled={isRestored}
          work={restore}
        >
          Restore the shop
        </ActionButton>
      )}
    </Step>
  );
}
