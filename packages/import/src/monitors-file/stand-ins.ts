/** What stands in for an unset variable in a secret, so that a file can be validated and planned without its secrets. */
import {
  CHANNEL_KINDS,
  looksSecret,
  ROTATION_KIND,
  secretFieldsIn,
  type SecretRef,
} from '@trustmonitor/protocol';
import { isMap } from 'yaml';
import { pathOf, type Path } from './pointer.ts';
import { publishedSchema } from './published-schema.ts';
import { mayBeSecret, schemaAt } from './schema-node.ts';

export interface Place {
  /** From the document to the value. */
  readonly nodes: readonly unknown[];
  /** The value's text around the variable. */
  readonly before: string;
  readonly after: string;
}

/** A text replaces the variable, and a reference the whole value. Null if the variable is not part of a secret. */
export function findStandIn(place: Place, unset: string): string | SecretRef | null {
  const { nodes, before, after } = place;
  const path = pathOf(nodes);
  const [section, , field = ''] = path;
  const address = before === '' ? `https://${unset}.invalid/` : unset;
  if (section === ROTATION_KIND.section && ROTATION_KIND.sensitive?.includes(field)) return address;
  const inChannel = findInChannel(nodes, path);
  // A reference has no format to be validated.
  if (inChannel === 'secret') return { secretRef: unset };
  if (inChannel === 'sensitive') return path.at(-1) === 'url' ? address : unset;
  if (isSecretInUrl(place, unset)) return unset;
  const isNamedSecret =
    looksSecret(path.at(-1) ?? '', unset) || secretFieldsIn(before + unset + after).length > 0;
  return isNamedSecret && mayBeSecret(schemaAt(publishedSchema, path)) ? unset : null;
}

function findInChannel(nodes: readonly unknown[], path: Path): 'secret' | 'sensitive' | null {
  const [section = ''] = path;
  if (!['channels', 'personalChannels'].includes(section)) return null;
  const depth = nodes.findIndex((node) => isMap(node) && node.has('type'));
  const channel = nodes[depth];
  const kind = CHANNEL_KINDS.find(({ type }) => isMap(channel) && type === channel.get('type'));
  const [field = ''] = pathOf(nodes.slice(depth));
  if (kind?.secrets.includes(field) === true) return 'secret';
  return kind?.sensitive.includes(field) === true ? 'sensitive' : null;
}

/** Whether the variable stands where a URL's secrets are taken from: in its password, or a parameter such as `token`. */
function isSecretInUrl({ before, after }: Place, value: string): boolean {
  if (/^[a-z][a-z0-9+.-]*:\/\/[^/?#:]*:[^/?#]*$/i.test(before)) {
    if (/^[^/?#]*@/.test(after)) return true;
  }
  const parameter = /^(?:https?|wss?):\/\/[^#]*[?&]([^?&#=]+)=[^&#]*$/i.exec(before)?.[1];
  return parameter !== undefined && looksSecret(parameter, value);
}
