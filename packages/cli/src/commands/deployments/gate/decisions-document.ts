/** Renders gate decisions as Markdown: a summary, then one section per decision. */
import type {
  AuditResource,
  DeploymentResource,
  GateDecision,
  GatePolicy,
} from '@trustmonitor/protocol';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { instant } from '@trustmonitor/cli-base/output/words';
import { gateFacts, policyName } from './words.ts';
import type { OpenedDecision } from './decisions-open.ts';

export type Requester = Pick<AuditResource, 'actor' | 'address' | 'requestId' | 'at'>;

export interface Decisions {
  readonly from: string;
  readonly to: string;
  readonly service?: string;
  /** Newest first. */
  readonly decisions: readonly OpenedDecision[];
  /** By decision id; null if the audit log could not be read. */
  readonly requesters: ReadonlyMap<string, Requester> | null;
  /** By decision id. Like rollouts, they are the server's word, and not signed. */
  readonly overrides: ReadonlyMap<string, GateDecision['override']>;
  readonly rollouts: readonly DeploymentResource[];
}

export function formatDecisions(document: Decisions): string {
  const { from, to, service, decisions, rollouts } = document;
  const networks = [...new Set(decisions.flatMap(({ predicate }) => predicate?.network ?? []))];
  const lines = [
    `# Decisions of the gate`,
    '',
    `${service === undefined ? 'All services' : `Service ${safe(service)}`}, ` +
      `${instant(from)} to ${instant(to)}` +
      (networks.length === 0 ? '.' : `, network ${networks.map(safe).join(', ')}.`),
    '',
    countsOf(decisions),
    ...(decisions.length === 0 ? [] : ['', ...summaryOf(document)]),
    ...(rollouts.length === 0 ? [] : ['', '## Rollouts', '', ...listRollouts(document)]),
    ...decisions.flatMap((decision) => ['', ...sectionOf(decision, document)]),
  ];
  return `${lines.join('\n')}\n`;
}

function countsOf(decisions: readonly OpenedDecision[]): string {
  const of = (outcome: string) =>
    decisions.filter(({ predicate }) => predicate?.outcome === outcome).length;
  const signatures = (state: string) =>
    decisions.filter(({ signature }) => signature.state === state).length;
  const checked =
    signatures('unchecked') > 0
      ? 'Signatures were not checked.'
      : `Signatures: ${signatures('verified')} verified, ${signatures('refused')} not.`;
  if (decisions.length === 0) return 'No decisions.';
  return (
    `${decisions.length} decisions: ${of('allowed')} allowed, ${of('refused')} refused, ` +
    `${of('indeterminate')} indeterminate. ${checked}`
  );
}

const markOverride = (outcome: string, override: GateDecision['override']): string =>
  override === undefined ? outcome : `${outcome}, overridden`;

function listRollouts({ rollouts, decisions, overrides }: Decisions): string[] {
  const predicates = new Map(decisions.map(({ id, predicate }) => [id, predicate]));
  const describe = (id: string): string => {
    const signed = predicates.get(id);
    return signed
      ? `${signed.facts.stage} ${markOverride(signed.outcome, overrides.get(id))}`
      : `decision ${id}`;
  };
  const rows = rollouts.map(
    ({ deployedAt, service, version, outcome, createdBy, decisions: ids = [] }) =>
      row([
        instant(deployedAt),
        service,
        version,
        ids.map(describe).join('; '),
        outcome.replace('_', ' '),
        createdBy,
      ]),
  );
  return [...header(['Started', 'Service', 'Version', 'Gate', 'Outcome', 'Run by']), ...rows];
}

function summaryOf({ decisions, requesters, overrides }: Decisions): string[] {
  const rows = decisions.flatMap(({ predicate, id }) => {
    if (predicate === null) return [];
    const { facts, recordedAt, outcome } = predicate;
    const actor = requesters?.get(id)?.actor ?? '-';
    const cells = [instant(recordedAt), facts.service, facts.stage, facts.version ?? '-'];
    return [row([...cells, markOverride(outcome, overrides.get(id)), actor])];
  });
  const titles = ['Decided', 'Service', 'Stage', 'Version', 'Outcome', 'Asked by'];
  return [...header(titles), ...rows];
}

function sectionOf(
  decision: OpenedDecision,
  { requesters, overrides, rollouts }: Decisions,
): string[] {
  const { predicate, id, digest } = decision;
  if (predicate === null)
    return [`## Decision ${safe(id)}`, '', `- Signature: ${signatureOf(decision)}`];
  const { facts, outcome, recordedAt, reasons, policy, rules } = predicate;
  const asked = requesters?.get(id);
  const override = overrides.get(id);
  const rollout = rollouts.find((one) => one.decisions?.includes(id));
  return [
    `## ${instant(recordedAt)}: ${safe(facts.service)} to ${safe(facts.stage)}, ${outcome}`,
    '',
    `- Decision: \`${id}\``,
    `- Statement: SHA-256 \`${digest}\``,
    `- Signature: ${signatureOf(decision)}`,
    `- Policy: ${safe(policyName(policy))}${decisionIdOf(policy)}`,
    ...(asked === undefined ? [] : [`- Asked by: ${requesterOf(asked)}`]),
    ...(override ? [`- **Overridden** by ${safe(override.by)}: ${safe(override.reason)}`] : []),
    ...(rollout ? [`- Deployment: \`${rollout.id}\``] : []),
    ...(facts.logSize === null ? [] : [`- Log: ${facts.logSize} leaves when incidents were read`]),
    ...(reasons.length === 0
      ? []
      : ['', 'Not allowed, because', '', ...reasons.map((r) => `- ${safe(r)}`)]),
    '',
    ...header(['Fact', 'Value']),
    ...gateFacts(predicate).map(({ name, text }) => row([name, text])),
    ...facts.incidents.map(({ incident, monitor, openedAt }) =>
      row([`Incident of ${monitor}`, `${incident}, open since ${instant(openedAt)}`]),
    ),
    ...(rules.length === 0 ? [] : ['', ...header(['Rule', 'Result', 'Why'])]),
    ...rules.map(({ rule, result, detail }) => row([rule, result, detail])),
  ];
}

function signatureOf({ signature }: OpenedDecision): string {
  switch (signature.state) {
    case 'verified':
      return `verified, by key \`${signature.kid}\``;
    case 'unchecked':
      return 'not checked';
    case 'refused':
      return `**does not verify**: ${safe(signature.why)}`;
  }
}

const decisionIdOf = (policy: GatePolicy): string =>
  policy.kind === 'opa' && policy.decisionId !== null
    ? `, its decision ${safe(policy.decisionId)}`
    : '';

function requesterOf({ actor, address, requestId }: Requester): string {
  const from = address === null ? '' : ` from ${safe(address)}`;
  return `${safe(actor)}${from}${requestId === null ? '' : `, request \`${safe(requestId)}\``}`;
}

const row = (cells: readonly string[]): string => `| ${cells.map(safe).join(' | ')} |`;
const header = (titles: readonly string[]): string[] => [row(titles), row(titles.map(() => '---'))];

/** Escapes Markdown, so that names and reasons cannot inject links, table cells or HTML. */
const safe = (text: string): string => printable(text).replace(/[\\`*_[\]<>|&~]/g, '\\$&');
