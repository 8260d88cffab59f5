/** The secrets that a plan has no values for. */
import { UNSET_SECRET } from '@trustmonitor/probes/validate';
import { isObject, mapValues, type PlanInput } from '@trustmonitor/protocol';

/**
 * A channel's unset secret arrives as a reference, because its schema asks a format of a text. As text, it is
 * planned like a new value, for which no stored secret is needed.
 */
export function withUnsetAsText({ channels, personalChannels, ...rest }: PlanInput): PlanInput {
  return {
    ...rest,
    ...(channels && { channels: replaceUnset(channels) }),
    ...(personalChannels && { personalChannels: replaceUnset(personalChannels) }),
  };
}

/** Some secrets must be addresses, and a `slack` channel takes every kind of mention only at such a path. */
const UNSET_TEXT = `https://${UNSET_SECRET}.invalid/hooks/`;

function replaceUnset<T>(value: T): T {
  if (Array.isArray(value)) return value.map(replaceUnset) as T;
  if (!isObject(value)) return value;
  return (value['secretRef'] === UNSET_SECRET ? UNSET_TEXT : mapValues(value, replaceUnset)) as T;
}
