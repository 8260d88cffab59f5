/**
 * Asks the identity provider again and again whether its people may still sign in, by redeeming their refresh tokens.
 *
 *     it answers with tokens ----------------- nothing changes
 *     it does not answer --------------------- nothing changes
 *     it says that the token has expired ----- their sessions end
 *     it refuses a token that just worked ---- their sessions end, and their alerts until they sign in again
 *     it refuses any other ------------------- their sessions end: the token may be stale, as after a restore
 */
import { isTrustMonitorError, type Uuid7 } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { BackgroundJob } from '../../../platform/runtime/background-job.ts';
import type { Clock } from '../../../platform/runtime/clock.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import { SYSTEM, insertAudit } from '../../../platform/store/audit.ts';
import type { Database } from '../../../platform/store/database.ts';
import { deleteSessionsOf } from '../sessions-table.ts';
import {
  confirmGrant,
  deleteGrant,
  markRefused,
  takeDueGrant,
  type Grant,
} from './grants-table.ts';
import { OidcProvider } from './provider.ts';
import type { OidcSettings } from './settings.ts';

const ASK_EVERY_MS = 5 * 60_000;
const FRESH_MS = 3 * ASK_EVERY_MS;

/** With the client's names, so that no token is sent to another provider. */
const placeOf = ({ issuer, clientId }: OidcSettings, token: Uuid7) =>
  [`grant/${token}`, `${issuer} ${clientId}`] as const;

export const sealGrant = (
  box: SecretBox,
  oidc: OidcSettings,
  token: Uuid7,
  refreshToken: string,
): string => box.seal(...placeOf(oidc, token), refreshToken);

interface Deps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly oidc: OidcSettings;
  readonly clock: Clock;
  readonly log: Logger;
}

export class GrantChecker extends BackgroundJob<Deps> {
  protected readonly plan = { name: 'ask-identity-provider', everyMs: 60_000 };
  /** A refresh has no callback. */
  readonly #provider = new OidcProvider(this.deps.oidc, { ...this.deps, redirectUri: '' });

  async run(): Promise<void> {
    while (!this.isStopping) {
      const grant = await takeDueGrant(this.deps.database, ASK_EVERY_MS, FRESH_MS);
      if (grant === null) return;
      await this.#check(grant);
    }
  }

  async #check(grant: Grant): Promise<void> {
    const { database, secretBox, oidc } = this.deps;
    const refreshToken = grant.isRevoked ? null : this.#open(grant);
    if (refreshToken === null) {
      await deleteGrant(database, grant);
      return;
    }
    const answer = await this.#provider.refresh(refreshToken);
    if (answer.kind === 'renewed')
      return confirmGrant(
        database,
        grant,
        sealGrant(secretBox, oidc, grant.token, answer.refreshToken),
      );
    await database.transaction(async (tx) => {
      if (!(await deleteGrant(tx, grant))) return;
      await deleteSessionsOf(tx, grant.token, null);
      const endsAlerts =
        answer.kind === 'refused' && grant.isFresh && (await markRefused(tx, grant.token));
      const why = `${oidc.name} refuses ${grant.name}${endsAlerts ? ', who gets no alerts until they sign in again' : ''}`;
      await insertAudit(tx, {
        actor: SYSTEM,
        action: 'session.ended',
        subject: grant.token,
        detail: { why },
      });
    });
  }

  /** Null if it was issued to another client. */
  #open({ token, sealed }: Grant): string | null {
    try {
      return this.deps.secretBox.open(...placeOf(this.deps.oidc, token), sealed);
    } catch (error) {
      if (isTrustMonitorError(error, 'key.invalid')) return null;
      throw error;
    }
  }
}
