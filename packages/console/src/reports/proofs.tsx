/** The signed evidence of every incident. */
import { served } from '../base.ts';
import { IncidentList } from '../incidents/incidents.tsx';
import { LoadState, PageHead } from '../parts/basics.tsx';
import { More, useList } from '../parts/more.tsx';
import { FingerprintSection } from '../evidence/send-panel.tsx';

export function ProofsPage() {
  const incidents = useList('/v1/incidents', 100, {
    on: ({ type }) => type.startsWith('incident.'),
  });
  return (
    <>
      <PageHead
        title="Evidence"
        lead="Signed evidence of each outage, which your customers can verify without an account."
        actions={
          <a className="button" href={served('/verify')}>
            Verify a file
          </a>
        }
      />
      <FingerprintSection />
      <LoadState of={incidents} />
      {incidents.data !== null && <IncidentList incidents={incidents.data} hasProofLinks />}
      <More list={incidents} what="incidents" />
    </>
  );
}
