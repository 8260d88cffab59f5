/** An entry of the change history in words. The console, the command line, CSV and the search all use these. */
import { normalizeText } from '../values/normalize.ts';
import { listAuditDetails } from './audit-details.ts';
import type { AuditResource } from './audit.ts';
import { formatCsvTime, type CsvColumns } from './csv.ts';
import type { FieldChange } from './plan.ts';

export interface AuditWords {
  /** `Ana (ana@example.com)`, `token ci #3f2a9c` or `TrustMonitor`. */
  readonly who: string;
  /** `Token revoked` */
  readonly action: string;
  /** Empty if the action names it, as "Routing changed" does. */
  readonly target: string;
  /** `Roles: Viewer → Editor` */
  readonly details: readonly string[];
}

/** Only the actions whose code, read as words, is not what the console calls them. */
const ACTIONS: Readonly<Record<string, string>> = {
  'agent.cleared': 'Agent no longer flagged',
  'agent.enrolled': 'Agent joined',
  'agent.invited': 'Join token created',
  'agent_upgrade.done': 'Agent upgrade finished',
  'calendar.renewed': 'Calendar link replaced',
  'dead_man_switch.deleted': 'Dead man’s switch deleted',
  'dead_man_switch.written': 'Dead man’s switch set',
  'digest.deleted': 'Weekly digest turned off',
  'digest.written': 'Weekly digest set',
  'gate.decided': 'Deployment gate decided',
  'gate.overridden': 'Deployment gate overridden',
  'incident.declaration_changed': 'Declared incident changed',
  'incident.declaration_deleted': 'Declared incident deleted',
  'incident.noted': 'Incident note added',
  'incident.proof_shared': 'Proof link created',
  'incident.proof_withdrawn': 'Proof link withdrawn',
  'keyring.published': 'Key ring published',
  'maintenance.removed': 'Maintenance deleted',
  'operator.written': 'Operator changed',
  'own_channel.added': 'Personal channel added',
  'own_channel.ordered': 'Personal channels reordered',
  'own_channel.removed': 'Personal channel removed',
  'own_paging.set': 'Personal paging changed',
  'region.location_forgotten': 'Region location removed',
  'region.located': 'Region location set',
  'region.revoked': 'Region removed',
  'report.shared': 'Report link created',
  'report.withdrawn': 'Report link withdrawn',
  'session.begun': 'Signed in',
  'session.code_made': 'Sign-in link created',
  'session.refused': 'Sign-in refused',
  'status_page.unsubscribed': 'Status page subscriber removed',
  'team.moved': 'Teams changed',
  'user.link_made': 'User link created',
  'user.link_withheld': 'User reset link not sent',
  'user.reset': 'User sign-in reset',
  'user.totp_disabled': 'User authenticator app removed',
  'user.totp_enabled': 'User authenticator app added',
};

/** There is one of each, and the action names it. */
const SINGLE = /^(?:dead_man_switch|demo|digest|globalping|log|operator|recovery_file|routing)\./;

export function describeAuditEntry(entry: AuditResource): AuditWords {
  return {
    who: describeActor(entry),
    action: describeAction(entry),
    target: describeTarget(entry),
    details: listAuditDetails(entry),
  };
}

export const AUDIT_CSV: CsvColumns<AuditResource> = {
  'time (UTC)': ({ at }) => formatCsvTime(at),
  who: (entry) => describeAuditEntry(entry).who,
  action: (entry) => describeAuditEntry(entry).action,
  target: (entry) => describeAuditEntry(entry).target,
  details: (entry) => describeAuditEntry(entry).details.join('; '),
  address: ({ address }) => address,
  'target id': ({ subject }) => subject,
  entry: ({ id }) => id,
};

/** Tokens can share a name, so the end of the id follows it. `name-audit-subject.sql` writes the same. */
export const nameToken = ({ name, id }: { readonly name: string; readonly id: string }): string =>
  `${name} #${id.slice(-6)}`;

type Acted = Pick<AuditResource, 'actor' | 'actorKind' | 'actorToken'> & {
  readonly actorName?: string | null;
};

export function describeActor({ actor, actorKind, actorName, actorToken: id }: Acted): string {
  if (actorKind === 'system') return 'TrustMonitor';
  if (actorKind === 'token') {
    const name = actor.replace(/^token:/, '');
    return `token ${id === undefined ? name : nameToken({ name, id })}`;
  }
  if (typeof actorName !== 'string') return actor;
  const address = actor.replace(/^oidc:/, '');
  return actorName === address ? address : `${actorName} (${address})`;
}

function describeAction({ action, before, detail }: AuditResource): string {
  if (Object.hasOwn(ACTIONS, action)) return ACTIONS[action] ?? action;
  const edit =
    /^monitor\.(?:written|updated)$/.test(action) && before !== null ? nameEdit(detail) : null;
  if (edit !== null) return `Monitor ${edit}`;
  const isNew = before === null && (detail['before'] ?? null) === null;
  const words = action
    .replace(/\.(?:written|updated)$/, isNew && !SINGLE.test(action) ? ' created' : ' changed')
    .replace(/^sl[oa]\b/, (word) => word.toUpperCase())
    .replace(/^(?:warning|notice)\./, 'alert ')
    .replace(/[._]/g, ' ');
  return words.charAt(0).toUpperCase() + words.slice(1);
}

/** The verb for an edit of one field, which is what people search for. */
function nameEdit({ fields }: AuditResource['detail']): string | null {
  const [only, ...others] = Array.isArray(fields) ? (fields as FieldChange[]) : [];
  if (only === undefined || others.length > 0) return null;
  if (only.field === 'enabled') return only.after === false ? 'paused' : 'resumed';
  return only.field === 'name' ? 'renamed' : null;
}

function describeTarget({ action, subject, subjectName, detail }: AuditResource): string {
  if (SINGLE.test(action)) return '';
  if (action === 'keyring.published') return `version ${subject}`;
  if (action === 'log.unblocked') return `at entry ${subject}`;
  const name = subjectName === undefined || subjectName === '' ? subject : subjectName;
  return action === 'team.moved' ? `${String(detail['kind']).replace('_', ' ')} ${name}` : name;
}

const fold = (text: string): string =>
  normalizeText(text, 'NFKC').toLowerCase().replaceAll('’', "'");

/** Returns a test of whether an entry has each word of the search, in any case and order. Its codes and ids count too. */
export function matchAuditEntries(search: string): (entry: AuditResource) => boolean {
  const phrase = fold(search).trim().replace(/\s+/g, ' ');
  const wanted = phrase.split(' ').filter((word) => !/^(?:by|from|·)$/.test(word));
  return (entry) => {
    const { who, action, target, details } = describeAuditEntry(entry);
    // Otherwise "token revoked" would find all that any token has revoked.
    const isTokenNamed = phrase.includes(fold(who.split(' ', 2).join(' ')));
    const actor = entry.actorKind === 'token' && !isTokenNamed ? who.slice('token '.length) : who;
    const texts = [actor, action, target, ...details, entry.action, entry.subject, entry.address];
    const all = fold(texts.join('\n'));
    return wanted.every((word) => all.includes(word));
  };
}
