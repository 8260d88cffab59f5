/** What the verbs of accounts work with. */
import type { Logger } from 'pino';
import type { Clock } from '../../../platform/runtime/clock.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import type { Database } from '../../../platform/store/database.ts';

export interface AccountDeps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly clock: Clock;
  readonly log: Logger;
  readonly settings: { readonly network: string; readonly publicUrl: string };
}
