/**
 * What the signed formats say about single check types. Released verifiers and other implementations hold the same
 * rules, so they are not read from the types' descriptions: an edit there must not change which evidence verifies.
 */
import type { CheckType } from '@trustmonitor/protocol';

/** Its timeouts may be shorter than the check's, because `ping` gives up by itself. */
export const mayGiveUpEarly = (type: CheckType): boolean => type === 'icmp';

/** A `plugin_warning` makes its `up` count as slow. */
export const isDegradedByWarning = (type: CheckType): boolean => type === 'plugin';

/** The coordinator itself may vote on it. */
export const takesCoordinatorsVote = (type: CheckType): boolean => type === 'heartbeat';
