/** Adds an agent: creates a join token and shows when it is used. */
import type { AgentResource, JoinTokenInput, JoinTokenResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { reloadAll, useFirstPage, useResource } from '../api/resource.ts';
import { plural } from '../model/words.ts';
import { useAction } from '../parts/act.tsx';
import { Copyable, ErrorMessage, Section } from '../parts/basics.tsx';
import { Mark } from '../parts/mark.tsx';
import { Moment } from '../parts/time.tsx';
import { useMay } from '../session.tsx';
import { AddRegion } from './add-region.tsx';
import { JoinTokens, ReusableTokenForm } from './join-tokens.tsx';
import { Unvouched } from './unvouched.tsx';
import { useRegionWords } from '../api/regions.ts';

interface Invited {
  readonly token: JoinTokenResource;
  /** The existing agents; a new one has a different name. */
  readonly known: ReadonlySet<string>;
}

export function Invite({ agents }: { readonly agents: readonly AgentResource[] }) {
  const [invited, setInvited] = useState<Invited | null>(null);
  const { data, error, reload } = useResource('/v1/join-regions');
  const act = useAction();
  const wordsOf = useRegionWords();
  const mayAddRegion = useMay('keys:write');
  const tokens = useFirstPage('/v1/join-tokens', { everyMs: 10_000 });
  const create = async (input: JoinTokenInput): Promise<void> => {
    const token = await write('POST', '/v1/join-tokens', input);
    setInvited({ token, known: new Set(agents.map(({ agent }) => agent)) });
    tokens.reload();
  };
  const invite = (region: string): Promise<void> => create({ region });
  const onRevoked = (id: string): void => {
    if (id === invited?.token.id) setInvited(null);
    tokens.reload();
  };
  return (
    <>
      <Section title="Add agent" aside="Choose its region">
        <ErrorMessage error={error} retry={reload} />
        <div className="tiles">
          {data?.regions.map((region) => (
            <button
              key={region}
              type="button"
              className="tile"
              aria-pressed={region === invited?.token.region}
              disabled={act.isBusy}
              onClick={() => act.run(() => invite(region))}
            >
              <b>
                <bdi>{wordsOf(region)}</bdi>
              </b>
              <span>{plural(agents.filter((one) => one.region === region).length, 'agent')}</span>
            </button>
          ))}
        </div>
        {data !== null && data.regions.length > 0 && (
          <ReusableTokenForm regions={data.regions} create={create} />
        )}
        <ErrorMessage error={act.error} />
        {invited !== null && data?.regions.includes(invited.token.region) === true && (
          <Invitation key={invited.token.token} invited={invited} agents={agents} />
        )}
        {data !== null && mayAddRegion && (
          <AddRegion
            rootKey={data.rootKey}
            onAdded={(region) => invite(region).finally(reloadAll)}
          />
        )}
      </Section>
      <ErrorMessage error={tokens.error} retry={tokens.reload} />
      <JoinTokens tokens={tokens.data ?? []} onRevoked={onRevoked} />
    </>
  );
}

interface InvitationProps {
  readonly invited: Invited;
  readonly agents: readonly AgentResource[];
}

function Invitation({ invited: { token, known }, agents }: InvitationProps) {
  const join = `echo ${token.token} | ${token.command}`;
  const joined = agents.filter(({ agent, region }) => region === token.region && !known.has(agent));
  return (
    <>
      {token.limit === undefined ? (
        <p>
          Run this on the agent’s machine before <Moment at={token.expiresAt} show="clock" />. The
          token works once and is shown this once.
        </p>
      ) : (
        <>
          <p>
            Set <code>TM_JOIN_TOKEN</code> to this token, which is shown this once. It admits{' '}
            {plural(token.limit, 'agent')} at a time to {token.region}, until{' '}
            <Moment at={token.expiresAt} />.
          </p>
          <Copyable text={token.token} label="the join token" />
          {token.warning !== undefined && <p role="note">{token.warning}</p>}
          <p>Or run this on each machine:</p>
        </>
      )}
      <Copyable text={token.install} label="the install command" />
      <details>
        <summary>Run it in a container</summary>
        <Copyable text={token.container} label="the container command" />
      </details>
      <details>
        <summary>TrustMonitor is already installed there</summary>
        <Copyable text={join} label="the join command" />
      </details>
      <div role="status">
        {joined.length === 0 && (
          <p className="muted">
            <Mark tone="pending" label="" size={14} /> Waiting for the agent…
          </p>
        )}
        {joined.map(({ agent, state }) => (
          <p key={agent}>
            {state === 'alive' ? (
              <>
                <Mark tone="up" label="" size={14} /> {agent} is online
              </>
            ) : (
              <>
                <Mark tone="pending" label="" size={14} /> {agent} registered. Waiting for it to
                start…
              </>
            )}
          </p>
        ))}
      </div>
      <Unvouched agents={joined} />
    </>
  );
}
