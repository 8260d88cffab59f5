/** Which fields of a bulk change belong together. */
import {
  aboutField,
  TrustMonitorError,
  isEverything,
  type BulkInput,
} from '@trustmonitor/protocol';

const SCHEDULE_FIELDS = ['interval', 'timeout', 'regions', 'confirm'] as const;

/** The field that each action needs, and no other action takes. */
const ARGUMENTS = [
  ['label', 'labels', '{ "team": "pay", "old": null }'],
  ['move', 'group', '"Shop", or null for no group'],
  ['set-channels', 'channels', '["ops"], or null for the routing rules'],
  ['add-recipient', 'recipient', '"rotation:primary"'],
] as const;

/** Throws `input.invalid` for an empty selector or inconsistent fields. */
export function requireMeant(input: BulkInput): void {
  const { match = {}, ids, action } = input;
  if (ids !== undefined && input.match !== undefined) {
    throw misfit('/ids', 'cannot be combined with match', 'Give one of the two.');
  }
  if (ids === undefined && match.monitors === undefined && isEverything(match)) {
    throw misfit('/match', 'names no monitors', 'Use { "monitors": ["*"] } for all of them.');
  }
  if (input.withEscalation !== undefined && action !== 'add-recipient') {
    throw misfit('/withEscalation', 'is only for the action add-recipient', 'Leave it out.');
  }
  if (input.escalation !== undefined && input.channels !== null) {
    throw misfit(
      '/escalation',
      'needs set-channels with channels: null',
      'A monitor’s own channels replace its escalation.',
    );
  }
  if (input.renameGroup !== undefined && action !== 'move') {
    throw misfit('/renameGroup', 'is only for the action move', 'Leave it out.');
  }
  if (input.client !== undefined && (action !== 'move' || input.renameGroup === true)) {
    throw misfit('/client', 'is only for the action move, without renameGroup', 'Leave it out.');
  }
  const scheduled = SCHEDULE_FIELDS.find((field) => input[field] !== undefined);
  if (action === 'set-schedule' && scheduled === undefined) {
    throw misfit(
      '/action',
      'needs interval, timeout, regions or confirm',
      'Such as "interval": "1m".',
    );
  }
  if (action !== 'set-schedule' && scheduled !== undefined) {
    throw misfit(`/${scheduled}`, 'is only for the action set-schedule', 'Leave it out.');
  }
  for (const [user, field, example] of ARGUMENTS) {
    if (field === 'group' && input.client !== undefined) continue;
    if ((action === user) === (input[field] !== undefined)) continue;
    const detail = action === user ? `is required by ${user}` : `is not used by ${action}`;
    throw misfit(`/${field}`, detail, `Such as ${example}.`);
  }
}

export function misfit(pointer: string, detail: string, hint: string): TrustMonitorError {
  const fields = [{ pointer, detail }];
  const message = aboutField(pointer, detail);
  return new TrustMonitorError('input.invalid', message, { where: pointer, fields, hint });
}
