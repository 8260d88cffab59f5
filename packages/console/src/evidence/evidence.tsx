/** An incident's evidence, verified in the browser: the checks, the trusted key, and the tamper test. */
import { route } from '@trustmonitor/client';
import type { Bundle } from '@trustmonitor/protocol';
import { useEffect, useMemo, useState } from 'react';
import { hasStatus } from '../api/client.ts';
import { usePart, useResource, useText } from '../api/resource.ts';
import { DEMO_SHOP, TourEnd } from '../demo/tour.tsx';
import { Answer } from './answer.tsx';
import { pinnedRoot } from './pinned-root.ts';
import { attempt } from '../model/errors.ts';
import { FORGERIES, textOfBundle, type Tampered } from './tamper.ts';
import { Link } from '../navigation.tsx';
import {
  Copyable,
  ErrorMessage,
  LoadState,
  Loading,
  PageHead,
  ReloadError,
  Section,
} from '../parts/basics.tsx';
import { Icon } from '../parts/icon.tsx';
import { paths } from '../routes.ts';
import { useSession } from '../session.tsx';
import { CheckList, Verdict } from './checks.tsx';
import { TrustChoice } from './trust.tsx';
import type { Verified } from './verifier.ts';
import { served as onServer } from '../base.ts';

export function EvidencePage({ id }: { readonly id: string }) {
  const evidence = useText(route('/v1/incidents/{id}/evidence', { id }), {
    on: (event) => 'incident' in event && event.incident === id,
  });
  const incident = useResource(route('/v1/incidents/{id}', { id }), {
    on: (event) => 'incident' in event && event.incident === id,
  }).data;
  const { error, reload } = evidence;
  const isPending = hasStatus(error, 409);
  useEffect(() => {
    if (!isPending) return;
    const again = window.setTimeout(reload, 2_000);
    return () => window.clearTimeout(again);
  }, [isPending, error, reload]);
  return (
    <>
      <PageHead
        over={
          <>
            <Link to={paths.incidents}>Incidents</Link> /{' '}
            <Link to={paths.incident(id)}>Incident</Link>
          </>
        }
        title="Evidence"
        lead="One file and the key’s fingerprint are enough to check, offline and without trusting this server, that regions really reported the failure."
      />
      {incident?.monitor === DEMO_SHOP && <TourEnd incident={incident} />}
      {isPending && (
        <p className="loading" role="status">
          The agents have not cosigned the log yet; this takes a moment …
        </p>
      )}
      {!isPending && <LoadState of={evidence} />}
      {evidence.data !== null && <Verification key={evidence.data} id={id} text={evidence.data} />}
    </>
  );
}

interface VerificationProps {
  readonly id: string;
  /** The bundle as it was sent. */
  readonly text: string;
}

function Verification({ id, text }: VerificationProps) {
  const { network } = useSession();
  const { data: verifier, error: loadError } = usePart(() => import('./verifier.ts'));
  const [pinned, setPinned] = useState(() => pinnedRoot(network));
  const served = useText('/v1/keys/root');
  const [forgery, setForgery] = useState<Tampered | null>(null);
  const isWaiting = served.data === null && served.error === null;
  const shown = forgery === null ? text : textOfBundle(forgery.bundle);
  // Verification is slow, so it runs once per input.
  const outcome = useMemo(
    () =>
      verifier === null || isWaiting
        ? null
        : attempt(() => verifier.verify(shown, pinned, served.data)),
    [verifier, shown, pinned, served.data, isWaiting],
  );
  const bundle = useMemo(() => attempt(() => JSON.parse(text) as Bundle), [text]);
  const choice = verifier !== null && (
    <TrustChoice
      network={network}
      isPinned={pinned !== null}
      verifier={verifier}
      onPinned={setPinned}
    />
  );
  return (
    <div className="columns evidence">
      <div>
        {loadError !== null ? (
          <ReloadError error={loadError} />
        ) : outcome === null || verifier === null ? (
          <Loading />
        ) : outcome instanceof Error ? (
          <>
            <ErrorMessage error={outcome} />
            {choice}
          </>
        ) : (
          <>
            <Verdict
              verified={outcome}
              forgery={forgery}
              answer={outcome.answer?.outages.map((outage) => (
                <Answer key={outage.incident} outage={outage} verifier={verifier} />
              ))}
            >
              {choice}
            </Verdict>
            <Details verified={outcome} />
          </>
        )}
      </div>
      <div>
        {bundle instanceof Error ? (
          <ErrorMessage error={new Error(`The evidence of ${id} is not JSON: ${bundle.message}`)} />
        ) : (
          <TamperDemo bundle={bundle} tampered={forgery} onTamper={setForgery} />
        )}
        <Downloads id={id} />
      </div>
    </div>
  );
}

function Details({ verified }: { readonly verified: Verified }) {
  return (
    <>
      {' '}
      <Section
        title="Checks"
        aside={`in this browser, ${Math.max(1, Math.round(verified.tookMs))} ms, no network`}
      >
        <details>
          <summary>All {verified.checks.length} checks in detail</summary>
          <CheckList checks={verified.checks} />
        </details>
      </Section>
      {verified.passed && (
        <Section title="Limits of this proof">
          <ul className="plain">
            {verified.notProven.map((what) => (
              <li key={what}>{what}</li>
            ))}
          </ul>
        </Section>
      )}
    </>
  );
}

function Downloads({ id }: { readonly id: string }) {
  const file = `incident-${id}.json`;
  const at = route('/v1/incidents/{id}/evidence', { id });
  return (
    <Section title="Download">
      <ul className="downloads">
        <Download href={at} name={file} words="Evidence bundle" note="what outsiders verify" />
        <Download
          href={`${at}?format=sigstore`}
          name={`incident-${id}.sigstore.json`}
          words="Sigstore bundle"
          note="for cosign and other verifiers"
        />
        <Download
          href={`${at}?format=tlog-proof`}
          name={`incident-${id}.tlog-proof`}
          words="Log proof"
          note="c2sp.org/tlog-proof"
        />
        <Download
          href="/v1/keys/root"
          name="root.json"
          words="Root file"
          note="send separately from the evidence"
        />
      </ul>
      <p className="muted">On another machine, with no network:</p>
      <Copyable
        text={`trustmonitor verify ${file} --root FINGERPRINT`}
        label="the command that verifies"
      />
      <p className="muted">
        Or as a page that needs no installation:{' '}
        <a href={onServer('/verify')}>{onServer('/verify')}</a>
      </p>
    </Section>
  );
}

interface DownloadProps {
  readonly href: string;
  readonly name: string;
  readonly words: string;
  readonly note: string;
}

function Download({ href, name, words, note }: DownloadProps) {
  return (
    <li>
      <a href={onServer(href)} download={name}>
        <Icon name="download" /> {words}
      </a>{' '}
      <span className="muted">{note}</span>
    </li>
  );
}

interface TamperProps {
  readonly bundle: Bundle;
  readonly tampered: Tampered | null;
  readonly onTamper: (tampered: Tampered | null) => void;
}

/** Falsifies the browser's copy of the evidence to show that verification detects it. */
function TamperDemo({ bundle, tampered: shown, onTamper }: TamperProps) {
  return (
    <Section title="Tamper test">
      <p>Change one thing in this browser’s copy, and see which check detects it.</p>
      <ul className="lies">
        {FORGERIES.map((forgery) => {
          const tampered = attempt(() => forgery.apply(bundle));
          const possible = tampered instanceof Error ? null : tampered;
          return (
            <li key={forgery.id}>
              <button
                type="button"
                disabled={possible === null}
                aria-pressed={shown !== null && shown.where === possible?.where}
                onClick={() => onTamper(possible)}
              >
                {forgery.title}
              </button>
              <span className="muted">
                {tampered instanceof Error ? 'Not applicable to this file.' : forgery.why}
              </span>
            </li>
          );
        })}
      </ul>
      {shown !== null && (
        <button type="button" className="primary" onClick={() => onTamper(null)}>
          Restore original
        </button>
      )}
    </Section>
  );
}
