/** A gateway responds and reports that its upstream does not (RFC 9110 sections 15.6.3 and 15.6.5). */
import { majorityRule, type ClaimOf, type Rule } from '../rule.ts';
import { findingOf, nameSpeaker } from '../scene.ts';

/** 521 to 523 are Cloudflare's: no connection to the server behind it. */
const BEHIND: ReadonlySet<number> = new Set([502, 504, 521, 522, 523]);

export const blameBehindGateway = majorityRule((_scene, { response, reason }) => {
  const status = response?.status ?? 0;
  if (!BEHIND.has(status)) return null;
  const server = /^[a-z][a-z-]*/i.exec(response?.headers['server'] ?? '')?.[0];
  return { key: `a server behind ${server ?? 'the gateway'}`, text: reason ?? `HTTP ${status}` };
}, true);

/** The failure is known already; only a text adds information. */
const TEXT =
  /^(?:\S+\.)?(?:error|message|msg|detail|reason|description|output|title|exception|cause): /i;

const quoted: ClaimOf = (scene, witness) => {
  const finding = findingOf(scene, witness, 'http_says');
  const field = finding?.values['fields']?.find((one) => TEXT.test(one));
  if (finding === null || field === undefined) return undefined;
  return {
    key: field,
    text: `${nameSpeaker(finding.values['path']).replace(/^the/, 'The')} says "${field}"`,
  };
};

/** The fallback: quote the response without assigning blame. */
export const quoteAnswer: Rule = (scene) => {
  const blamed = majorityRule(quoted, true)(scene);
  return blamed === null ? null : { ...blamed, subject: null };
};
