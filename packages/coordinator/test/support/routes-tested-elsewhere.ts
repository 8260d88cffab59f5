/** The routes that api-document.test.ts leaves to other tests. */

/** Routes that need separate keys are tested in enrolment.test.ts, streams in api-live.test.ts. */
export const ELSEWHERE = [
  // Needs a log: test/evidence/outsider.test.ts.
  '/v1/keys/sigstore',
  // Need witnesses: test/evidence/log-gap.test.ts and lost-agent.test.ts, and moved-starts.test.ts of the command line.
  ...['/v1/log/gap', '/v1/log/moved-starts', '/v1/log/tiebreak'],
  ...['/v1/agents/join', '/v1/join-tokens/{id}', '/v1/keyrings', 'POST /v1/regions'],
  ...['/v1/agents/{agent}/credential', '/v1/agents/{agent}/revoke', 'DELETE /v1/agents/{agent}'],
  // Need the root key: regions.test.ts.
  ...['PUT /v1/regions/{region}', 'PATCH /v1/regions/{region}', 'DELETE /v1/regions/{region}'],
  ...['plan', 'remove', 'revoke'].map((verb) => `/v1/regions/{region}/${verb}`),
  ...['/v1/events', '/v1/checks', '/v1/borrowed-places', '/v1/globalping', '/v1/functions/{agent}'],
  // Need the demo's shop: test/alerting/responding.test.ts.
  ...['/v1/demo/break', '/v1/demo/regions/{region}/break', '/v1/demo/restore'],
  // Need `up`: test/program/demo-end.test.ts.
  ...['/v1/demo', '/v1/demo/end', '/v1/demo/retire'],
  // Need the backup key and the root key: recovery.test.ts.
  ...['', '/file', '/confirmation', '/dead-man-switch'].map((rest) => `/v1/recovery${rest}`),
  // Need an escalation: escalations.test.ts.
  ...['/v1/incidents/{id}/escalate', '/v1/warnings/{id}/escalate', '/v1/alerts/{id}/escalate'],
  // Need a browser's votes: captures.test.ts and test/checks/browser.test.ts.
  ...['captures', 'screenshots/{sha256}'].map((rest) => `/v1/incidents/{id}/${rest}`),
];
