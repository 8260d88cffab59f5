/** Strips `user:password@` from URLs, because definitions are published. */
import { badField } from '../parsing/bad-field.ts';

export function splitCredentials(
  url: string,
  pointer: string,
): { url: string; credentials: { username: string; password: string } | undefined } {
  const match = /^(https?:\/\/)([^/?#]*)@(.*)$/is.exec(url);
  if (match === null) return { url, credentials: undefined };
  const [, scheme = '', userinfo = '', rest = ''] = match;
  const colon = userinfo.indexOf(':');
  const username = colon < 0 ? userinfo : userinfo.slice(0, colon);
  const password = colon < 0 ? '' : userinfo.slice(colon + 1);
  try {
    const credentials = {
      username: decodeURIComponent(username),
      password: decodeURIComponent(password),
    };
    return { url: scheme + rest, credentials };
  } catch {
    throw badField(pointer, 'has credentials that are not percent-encoded properly');
  }
}
