/** The setting of domain lookups. */
import { given, httpUrl, type Environment } from '../runtime/environment.ts';

const NAME = 'TM_RDAP_BOOTSTRAP_URL';
const IANA = 'https://data.iana.org/rdap/dns.json';

/** Null for `off`. */
export const readBootstrapUrl = (env: Environment): string | null =>
  given(env, NAME) === 'off' ? null : httpUrl(env, NAME, IANA);
