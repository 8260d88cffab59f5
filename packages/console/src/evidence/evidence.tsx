/** An incident's proof: what it says, verified in the browser, and how to send it to a customer. */
import { route } from '@trustmonitor/client';
import type { Bundle, IncidentDetail } from '@trustmonitor/protocol';
import { useEffect, useMemo, useState } from 'react';
import { hasStatus } from '../api/client.ts';
import { usePart, useResource, useText } from '../api/resource.ts';
import { DEMO_SHOP, TourEnd } from '../demo/tour.tsx';
import { attempt } from '../model/errors.ts';
import { Link } from '../navigation.tsx';
import { ErrorMessage, LoadState, Loading, PageHead, ReloadError } from '../parts/basics.tsx';
import { Folded } from '../parts/fold.tsx';
import { paths } from '../routes.ts';
import { useSession } from '../session.tsx';
import { Answer, Limits } from './answer.tsx';
import { CheckList, Verdict } from './checks.tsx';
import { Formats } from './formats.tsx';
import { pinnedRoot } from './pinned-root.ts';
import { SendProof } from './send-proof.tsx';
import { TamperDemo } from './tamper-demo.tsx';
import { textOfBundle, type Tampered } from './tamper.ts';
import { TrustChoice } from './trust.tsx';
import type { Verified } from './verifier.ts';
import { useVerified } from './use-verified.ts';

export function EvidencePage({ id }: { readonly id: string }) {
  const evidence = useText(route('/v1/incidents/{id}/evidence', { id }), {
    on: (event) => 'incident' in event && event.incident === id,
  });
  const { data: incident, reload: onDone } = useResource(route('/v1/incidents/{id}', { id }), {
    on: (event) => 'incident' in event && event.incident === id,
  });
  const { data: text, error, reload } = evidence;
  const isPending = hasStatus(error, 409);
  useEffect(() => {
    if (!isPending) return;
    const again = window.setTimeout(reload, 2_000);
    return () => window.clearTimeout(again);
  }, [isPending, error, reload]);
  const reader = useReader(text);
  const [isLinking, setLinking] = useState(false);
  return (
    <>
      <Head
        id={id}
        incident={incident}
        verified={reader.original instanceof Error ? null : reader.original}
      />
      {incident?.monitor === DEMO_SHOP && <TourEnd incident={incident} />}
      <div className="columns sendable">
        <div>
          {isPending ? (
            <p className="loading" role="status">
              The agents have not cosigned the log yet; this takes a moment …
            </p>
          ) : (
            <LoadState of={evidence} />
          )}
          {text !== null && <Verification id={id} text={text} reader={reader} />}
        </div>
        <div>
          {incident !== null && (
            <SendProof
              incident={incident}
              onDone={onDone}
              isLinking={isLinking}
              onLinking={setLinking}
            />
          )}
        </div>
      </div>
    </>
  );
}

function useReader(text: string | null) {
  const { network } = useSession();
  const { data: verifier, error: loadError } = usePart(() => import('./verifier.ts'));
  const [pinned, setPinned] = useState(() => pinnedRoot(network));
  const served = useText('/v1/keys/root');
  const isWaiting = served.data === null && served.error === null;
  const { outcome: original, progress } = useVerified(
    verifier,
    isWaiting ? null : text,
    pinned,
    served.data,
  );
  return {
    network,
    verifier,
    loadError,
    pinned,
    setPinned,
    served: served.data,
    original,
    progress,
  };
}

interface HeadProps {
  readonly id: string;
  readonly incident: IncidentDetail | null;
  readonly verified: Verified | null;
}

function Head({ id, incident, verified }: HeadProps) {
  const [answer, happened] = [verified?.answer, verified?.happened];
  const outage = answer?.outages[0];
  const name = <bdi>{incident?.monitorName ?? answer?.monitor ?? 'Incident'}</bdi>;
  return (
    <PageHead
      over={
        <>
          <Link to={paths.incidents}>Incidents</Link> / <Link to={paths.incident(id)}>{name}</Link>{' '}
          / Evidence
        </>
      }
      title={
        happened ? (
          <span>
            {name} {happened}
          </span>
        ) : (
          'Evidence'
        )
      }
      lead={
        outage && (
          <p className="proven">
            <bdi>{answer.target}</bdi> · {outage.period} · <bdi>{outage.reason}</bdi>
          </p>
        )
      }
    />
  );
}

interface VerificationProps {
  readonly id: string;
  /** The bundle as it was sent. */
  readonly text: string;
  readonly reader: ReturnType<typeof useReader>;
}

function Verification({ id, text, reader }: VerificationProps) {
  const { network, verifier, loadError, pinned, setPinned, served, original, progress } = reader;
  const [forgery, setForgery] = useState<Tampered | null>(null);
  const forgedText = useMemo(() => forgery && textOfBundle(forgery.bundle), [forgery]);
  const forged = useVerified(verifier, forgedText, pinned, served);
  const bundle = useMemo(() => attempt(() => JSON.parse(text) as Bundle), [text]);
  const outcome = forgery === null ? original : forged.outcome;
  if (loadError !== null) return <ReloadError error={loadError} />;
  if (verifier === null) return <Loading />;
  const verified = outcome instanceof Error ? null : outcome;
  return (
    <section className="section proven" aria-label="Evidence">
      {outcome === null ? (
        <p className="loading">{progress ?? forged.progress ?? 'Verifying …'}</p>
      ) : outcome instanceof Error ? (
        <ErrorMessage error={outcome} />
      ) : (
        <Verdict verified={outcome} forgery={forgery} />
      )}
      {verified !== null && <Answer verified={verified} />}
      <div>
        <Folded
          title="Compare with a fingerprint"
          hasFault={outcome instanceof Error || verified?.key?.state === 'other'}
        >
          <TrustChoice
            network={network}
            isPinned={pinned !== null}
            verifier={verifier}
            onPinned={setPinned}
          />
        </Folded>
        {verified?.passed === true && (
          <Folded title="What this does not prove">
            <Limits verified={verified} />
          </Folded>
        )}
        {!(bundle instanceof Error) && (
          <Folded title="Try to forge it">
            <TamperDemo bundle={bundle} tampered={forgery} onTamper={setForgery} />
          </Folded>
        )}
        <Folded title="All checks, and other formats">
          <Formats id={id} />
          {verified !== null && <CheckList verified={verified} />}
        </Folded>
      </div>
    </section>
  );
}
