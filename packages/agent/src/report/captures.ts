/** Sends what a browser saw of a failure. It is not spooled: the vote stands without it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { requestCapture, type Bus } from '@trustmonitor/bus';
import type { Capture } from '@trustmonitor/protocol';
import type { Logger } from 'pino';

const TIMEOUT_MS = 10_000;
/** Before each attempt. */
const PAUSES_MS = [0, 2_000, 15_000, 60_000];
/** Each holds half a megabyte. */
const MAX_PENDING = 16;

/** The longest that a vote waits for its capture. */
const HEAD_START_MS = 1_000;

/** Resolves when the capture is stored, or when its vote can wait no longer. Sending goes on after that. */
type CaptureSender = (capture: Capture, leftMs: number) => Promise<void>;

export function captureSender(bus: Bus, agent: string, log: Logger): CaptureSender {
  let pending = 0;

  async function isDelivered(capture: Capture): Promise<boolean> {
    for (const pauseMs of pending > MAX_PENDING ? [0] : PAUSES_MS) {
      if (pauseMs > 0) await sleep(pauseMs, undefined, { ref: false });
      const sent = requestCapture(bus, agent, capture, TIMEOUT_MS);
      if (await sent.then(() => true).catch(() => false)) return true;
    }
    return false;
  }

  async function send(capture: Capture): Promise<void> {
    const { monitor, round } = capture;
    pending += 1;
    if (!(await isDelivered(capture)))
      log.warn({ monitor, round }, 'a screenshot is not delivered');
    pending -= 1;
  }

  return (capture, leftMs) => {
    const waitMs = Math.max(0, Math.min(HEAD_START_MS, leftMs / 2));
    return Promise.race([send(capture), sleep(waitMs, undefined, { ref: false })]);
  };
}
