/** The setting of domain lookups. */
import { given, httpUrl, valueOf, type Environment } from '../../platform/runtime/environment.ts';

const NAME = 'TM_RDAP_BOOTSTRAP_URL';

/** Null for `off`. */
export const readBootstrapUrl = (env: Environment): string | null =>
  given(env, NAME) === 'off' ? null : httpUrl(NAME, valueOf(env, NAME));
