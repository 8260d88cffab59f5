/** Settings: the operator, appearance, the weekly digest, second opinions, tokens, and what the server runs with. */
import { DigestSection } from '../alerts/digest.tsx';
import { useAll, useResource } from '../api/resource.ts';
import { served } from '../base.ts';
import { BorrowedPlaces } from '../fleet/borrowed.tsx';
import { LoadState, PageHead, Section } from '../parts/basics.tsx';
import { ThemeChoice } from '../parts/theme.tsx';
import { useMay, useSession } from '../session.tsx';
import { OperatorSection } from './operator.tsx';
import { Tokens } from './tokens.tsx';
import { FingerprintSection } from '../evidence/send-panel.tsx';
import { LoopbackWarning } from '../parts/loopback-warning.tsx';

export function SettingsPage() {
  const { name, scopes } = useSession();
  const mayWriteTokens = useMay('tokens:write');
  const maySeeTokens = useMay('tokens:read');
  const maySeeChannels = useMay('channels:read');
  const maySeeAgents = useMay('agents:read');
  const maySeeMonitors = useMay('monitors:read');
  return (
    <>
      <PageHead
        title="Server and tokens"
        lead={
          <p>
            Signed in as <bdi>{name}</bdi> ({scopes.join(', ')})
          </p>
        }
        actions={
          <a href={served('/docs')} className="button">
            API reference
          </a>
        }
      />
      <div className="columns">
        <div>
          {maySeeMonitors && <OperatorSection />}
          <Section title="Appearance" aside="in this browser">
            <ThemeChoice label="Theme" />
          </Section>
          {maySeeChannels && <Digest />}
          {maySeeTokens && <Tokens mayWrite={mayWriteTokens} />}
        </div>
        <div>
          <FingerprintSection />
          {maySeeAgents && <BorrowedPlaces />}
          <ServerSettings />
        </div>
      </div>
    </>
  );
}

function Digest() {
  const channels = useAll('/v1/channels', 500);
  return channels.data === null ? (
    <LoadState of={channels} />
  ) : (
    <DigestSection channels={channels.data} />
  );
}

function ServerSettings() {
  const read = useResource('/v1/system/settings');
  return (
    <Section title="Server">
      <p className="muted">To change one, set its variable on the server and restart it.</p>
      <LoopbackWarning />
      <LoadState of={read} />
      <ul className="rows server-settings">
        {read.data?.settings.map(({ name, label, value }) => (
          <li key={name}>
            <div className="grow">
              {label}
              <p className="muted">
                <code>{name}</code>
              </p>
            </div>
            <b>{value}</b>
          </li>
        ))}
      </ul>
    </Section>
  );
}
