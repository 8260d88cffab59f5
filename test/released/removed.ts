/**
 * What the previous release documented and this one lacks on purpose, each with its upgrade step from CHANGELOG.md. Name a
 * thing as the failing test does. A release empties these lists.
 */

/** Routes, fields, commands, flags, settings, metrics and exports, as `surface.test.ts` names them. */
export const REMOVED: Readonly<Record<string, string>> = {
  'GET /v1/gaps answer.data[].kind = "composite_member"': 'None: only 0.8.0 sent it.',
  'POST /v1/apply answer.gaps[].kind = "composite_member"': 'None: only 0.8.0 sent it.',
  'POST /v1/bulk answer.gaps[].kind = "composite_member"': 'None: only 0.8.0 sent it.',
  'POST /v1/plan answer.gaps[].kind = "composite_member"': 'None: only 0.8.0 sent it.',
};

/** Examples of the manual, as `manual.test.ts` names them. */
export const CHANGED_EXAMPLES: Readonly<Record<string, string>> = {
  'trustmonitor tokens create': 'Write `tokens add`.',
};
