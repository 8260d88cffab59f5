/** Join tokens and API tokens. The server chooses their ids and shows their secrets once, so each change replaces them. */
import { route } from '@trustmonitor/client';
import type { SchemaNode } from '@trustmonitor/import/monitors-file';
import {
  CreatedToken,
  inputParserOf,
  isTrustMonitorError,
  JoinTokenInput,
  JoinTokenResource,
  JoinTokenSummary,
  TokenInput,
  TokenResource,
} from '@trustmonitor/protocol';
import { warn } from '../diagnostics.ts';
import type { Diagnostic } from '../messages.ts';
import { nullIfMissing, type Session } from '../session.ts';
import type { Input } from '../values.ts';

export interface TokenKind {
  readonly name: string;
  readonly input: SchemaNode;
  /** The descriptions of the sensitive outputs, by their keys in the answer. */
  readonly secrets: Readonly<Record<string, string>>;
  create(session: Session, input: Input): Promise<{ created: object; warnings: Diagnostic[] }>;
  /** Null if it was revoked. */
  readState(session: Session, id: string): Promise<string | null>;
  /** A token in this state is replaced by the next apply. */
  readonly spentState?: string;
  revoke(session: Session, id: string): Promise<void>;
}

const VOUCH =
  'Its agent votes as soon as it has joined. For its votes to count in evidence, run "trustmonitor keys vouch" with the root key afterwards.';

const JOIN_TOKEN: TokenKind = {
  name: 'join_token',
  input: JoinTokenInput,
  secrets: {
    token: 'The token, as in TM_JOIN_TOKEN.',
    install: 'The shell line that installs an agent and joins.',
    container: 'The shell line that runs an agent in a container.',
  },
  async create(session, input) {
    const body = inputParserOf(JoinTokenInput).parse(input);
    const created = await session.call((api) =>
      api.post('/v1/join-tokens', JoinTokenResource, body),
    );
    const advice = body.reusable === true ? created.warning : VOUCH;
    return {
      created,
      warnings: advice ? [warn('The root must vouch for new agents', advice)] : [],
    };
  },
  // A used token stays, or every apply would replace the machine that has it.
  async readState(session, id) {
    const shown = await session
      .call((api) => api.get(route('/v1/join-tokens/{id}', { id }), JoinTokenSummary))
      .catch(nullIfMissing);
    if (shown !== null) return shown.state ?? 'active';
    // A wrong URL answers 404 here too, which is then an error instead of a deletion.
    await session.call((api) => api.list('/v1/join-tokens', JoinTokenSummary, { limit: 1 }));
    return null;
  },
  spentState: 'expired',
  async revoke(session, id) {
    await session
      .call((api) => api.delete(route('/v1/join-tokens/{id}', { id })))
      // A used token has nothing left to revoke.
      .catch((error: unknown) => isTrustMonitorError(error, 'conflict') || nullIfMissing(error));
  },
};

const API_TOKEN: TokenKind = {
  name: 'api_token',
  input: TokenInput as SchemaNode,
  secrets: { token: 'The token, as in TM_TOKEN.' },
  async create(session, input) {
    const body = inputParserOf(TokenInput).parse(input);
    const created = await session.call((api) => api.post('/v1/tokens', CreatedToken, body));
    return { created, warnings: [] };
  },
  // An expired token stays, because its successor would need another `expires_at`.
  async readState(session, id) {
    const shown = await session
      .call((api) => api.get(route('/v1/tokens/{id}', { id }), TokenResource))
      .catch(nullIfMissing);
    if (shown !== null) return shown.state === 'revoked' ? null : shown.state;
    await session.call((api) => api.list('/v1/tokens', TokenResource, { limit: 1 }));
    return null;
  },
  async revoke(session, id) {
    await session.call((api) => api.delete(route('/v1/tokens/{id}', { id }))).catch(nullIfMissing);
  },
};

export const TOKEN_KINDS: readonly TokenKind[] = [JOIN_TOKEN, API_TOKEN];
