/** API tokens, with their permissions and expiry. */
import type { TokenResource } from '@trustmonitor/protocol';
import { remove } from '../api/client.ts';
import { useAll } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { LoadState, Section } from '../parts/basics.tsx';
import { Ago, Moment } from '../parts/time.tsx';
import { NewToken } from './new-token.tsx';

export function Tokens({ mayWrite }: { readonly mayWrite: boolean }) {
  const tokens = useAll<TokenResource>('/v1/tokens', 500);
  return (
    <Section title="Tokens">
      <LoadState of={tokens} />
      <ul className="rows">
        {tokens.data?.map((token) => (
          <Token key={token.id} {...{ token, mayWrite }} reload={tokens.reload} />
        ))}
      </ul>
      {mayWrite && <NewToken onCreated={tokens.reload} />}
    </Section>
  );
}

interface TokenProps {
  readonly token: TokenResource;
  readonly mayWrite: boolean;
  readonly reload: () => void;
}

function Token({ token, mayWrite, reload }: TokenProps) {
  const { id, name, scopes, state, expiresAt, lastUsedAt } = token;
  return (
    <li>
      <div className="grow">
        <b>
          <bdi>{name}</bdi>
        </b>{' '}
        {state !== 'active' && <span className="tag">{state}</span>}
        <p className="muted">
          {scopes.join(', ')} ·{' '}
          {lastUsedAt === null ? (
            'never used'
          ) : (
            <>
              used <Ago at={lastUsedAt} />
            </>
          )}{' '}
          ·{' '}
          {expiresAt === null ? (
            'never expires'
          ) : (
            <>
              {state === 'expired' ? 'expired' : 'expires'} <Moment at={expiresAt} />
            </>
          )}
        </p>
      </div>
      {mayWrite && state === 'active' && (
        <ActionButton
          className="danger"
          confirm="Revoke this token? Its sessions end too."
          work={() => remove(`/v1/tokens/${id}`).then(reload)}
        >
          Revoke
        </ActionButton>
      )}
    </li>
  );
}
