/**
 * Notifies that no coordinator runs. The supervisor of a stack calls it, in a process without database or broker. The
 * notice goes to the coordinator's state file, so that the coordinator sends its recovery.
 */
import { hash } from 'node:crypto';
import { hostname } from 'node:os';
import { pino } from 'pino';
import { openSecretBox } from '../../../platform/runtime/secret-box.ts';
import { channelIdOf } from '../../../platform/store/channels.ts';
import { readChannelsFile } from './channels-file.ts';
import { createSend, hasReached } from '../../delivery/send-message.ts';
import { failingMessages } from '../../../messages/kinds/notice.ts';
import type { FiringNotice } from './notices.ts';
import { readStateFile, writeStateFile } from './state-file.ts';

export interface CoordinatorDown {
  readonly stateFile: string;
  readonly channelsFile: string;
  readonly secretKeyFile: string;
  readonly apiUrl: string;
  readonly sinceMs: number;
  /** Lines such as `coordinator ended with exit code 1`. */
  readonly failures: readonly string[];
}

const SUBJECT = 'coordinator';
/** Shorter than mail may take: the channels that have failed are retried only after this call. */
const TIMEOUT_MS = 120_000;

/** Can be called again for the channels that `failed`: no channel gets it twice. */
export async function notifyCoordinatorDown(
  down: CoordinatorDown,
): Promise<{ notified: string[]; failed: string[] }> {
  const { stateFile, apiUrl, sinceMs } = down;
  const stored = await readStateFile(stateFile);
  const earlier = stored.find(isAboutCoordinator);
  const notice = describeOutage(down, earlier?.sinceMs ?? sinceMs);
  const [payload] = failingMessages([notice], Date.now(), apiUrl);
  const notified = [...(earlier?.channels ?? [])];
  const failed: string[] = [];
  if (payload === undefined) return { notified, failed };

  const message = { id: deriveId(notice.sinceMs), payload, createdAt: new Date(notice.sinceMs) };
  const attempt = createSend({
    secretBox: await openSecretBox(down.secretKeyFile),
    log: pino({ enabled: false }),
  });
  const due = (await readChannelsFile(down.channelsFile)).filter(
    (channel) => !notified.includes(channelIdOf(channel)),
  );
  const others = stored.filter((one) => !isAboutCoordinator(one));
  let saving = Promise.resolve();
  // On a read-only disk the recovery is lost, and the message about the gap takes its place.
  const save = () =>
    (saving = saving
      .then(() => writeStateFile(stateFile, [...others, { ...notice, channels: notified }]))
      .catch(() => undefined));
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const send = async (channel: (typeof due)[number]): Promise<void> => {
    const delivery = await attempt(channel, message, { signal });
    if (!delivery.ok && !hasReached(delivery))
      return void failed.push(`${channelIdOf(channel)}: ${delivery.error}`);
    notified.push(channelIdOf(channel));
    // At once, because the coordinator may start while a slower channel still waits.
    await save();
  };
  await Promise.all([save(), ...due.map(send)]);
  return { notified, failed };
}

const isAboutCoordinator = ({ topic, subject }: FiringNotice): boolean =>
  topic === 'selfcheck.failing' && subject === SUBJECT;

function describeOutage({ failures }: CoordinatorDown, sinceMs: number): FiringNotice {
  const detail =
    `The coordinator on ${hostname()} is not running, so outages go unnoticed: ${failures.join('; ')}. ` +
    'The reason is in the server’s output, and in logs/coordinator.log in the data folder';
  return {
    topic: 'selfcheck.failing',
    subject: SUBJECT,
    detail,
    blinds: false,
    sinceMs,
    isNotified: true,
  };
}

/** The receivers' idempotency key, in the form of a UUID: the same in every attempt. */
function deriveId(sinceMs: number): string {
  const hex = hash('sha256', `${hostname()} ${sinceMs}`);
  return hex.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, '$1-$2-8$3-8$4-$5');
}
