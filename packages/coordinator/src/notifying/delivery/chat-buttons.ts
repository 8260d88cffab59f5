/** The buttons of a chat message. A value names the act and the message, in the 64 bytes that Telegram allows. */
import { hasNextStep } from '@trustmonitor/alerting/routing';
import { takesClicks, type Act, type Button } from '@trustmonitor/channels';
import type { Channel } from '@trustmonitor/protocol';
import { isOpen, isWaiting, type Alert } from '../alerts/alert.ts';
import { listPaged } from '../alerts/verbs.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { claimedId, isSigned, signId } from '../../platform/runtime/signed-id.ts';

const PURPOSE = 'chat button';
const LABELS: Readonly<Record<Act, string>> = { acknowledge: 'Acknowledge', escalate: 'Escalate' };

/** What the buttons of this channel can do about these alerts now. */
export function listActs(channel: Channel, alerts: readonly Alert[], atMs: number): Act[] {
  if (!takesClicks(channel)) return [];
  const open = alerts.filter(isOpen);
  const canEscalate = listPaged(open).some(({ state }) => state && hasNextStep(state, atMs));
  return [
    ...(open.some(isWaiting) ? (['acknowledge'] as const) : []),
    ...(canEscalate ? (['escalate'] as const) : []),
  ];
}

export function writeButtons(box: SecretBox, message: string, acts: readonly Act[]): Button[] {
  return acts.map((act) => ({
    label: LABELS[act],
    value: `${act}:${signId(box, PURPOSE, message)}`,
  }));
}

/** Null unless this server has written it. */
export function readButton(box: SecretBox, value: string): { act: Act; message: string } | null {
  const [act = '', signed = ''] = value.split(':');
  const message = isSigned(box, PURPOSE, signed) ? claimedId(signed) : null;
  return message !== null && Object.hasOwn(LABELS, act) ? { act: act as Act, message } : null;
}
