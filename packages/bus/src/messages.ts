/** Typed senders and subscribers for every protocol message. */
import {
  MAX_SHORT_JOBS,
  TrustMonitorError,
  allBeats,
  allCaptures,
  allCosignatures,
  allTraffic,
  beatParser,
  beatReplyParser,
  beatSubject,
  captureParser,
  captureSubject,
  cosignSubject,
  directJobSubject,
  isTrustMonitorError,
  jobParser,
  jobQueue,
  jobSubject,
  receiptParser,
  receiptSubject,
  resultSubject,
  resultsOfShard,
  seenCopySubject,
  seenNoticeParser,
  seenSubject,
  shortJobParser,
  trafficReceiptParser,
  trafficSubject,
  fromWitnessParser,
  toWitnessParser,
  upgradeRequestParser,
  upgradeSubject,
  witnessSubject,
  standingJobsParser,
  standingJobsSubject,
  type Keepalive,
  type BeatReply,
  type Capture,
  type Job,
  type Parser,
  type Receipt,
  type SeenNotice,
  type ShortJob,
  type TrafficReceipt,
  type TailAnswer,
  type TailRequest,
  type UpgradeRequest,
  type WitnessReply,
  type WitnessRequest,
  type StandingJobs,
} from '@trustmonitor/protocol';
import { compress, decompress, isCompressed } from './compression.ts';
import { publishJobs } from './publish-jobs.ts';
import type { Bus, Delivery } from './reconnecting-connection.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true });

/** Called for input that does not parse: it is dropped, counted and never acted on. */
export type OnMalformed = (subject: string, error: TrustMonitorError) => void;

type Subscription = ReturnType<Bus['subscribe']>;

/** Sends a job to its region, or to one agent, at most once. False while disconnected. */
export function sendJob(bus: Bus, job: Job, agent: string | null = null): boolean {
  return bus.publish(
    agent === null ? jobSubject(job.region) : directJobSubject(agent),
    encode(job),
  );
}

/** Like `sendJob`, but another agent of the region gets the job if this one is not connected. */
export function offerJob(bus: Bus, job: Job, preferred: string): void {
  publishJobs(bus, job.region, encode(job), preferred);
}

/** Sends jobs as compressed JSON lines, at most once. A job with secrets is sent separately. */
export function sendShortJobs(
  bus: Bus,
  region: string,
  jobs: readonly ShortJob[],
  preferred: string | null = null,
): void {
  const lines: string[] = [];
  const withSecrets: ShortJob[] = [];
  for (const job of jobs) {
    if (Object.keys(job.secrets).length === 0) lines.push(JSON.stringify(job));
    else withSecrets.push(job);
  }
  while (lines.length > 0) {
    const text = lines.splice(0, MAX_SHORT_JOBS).join('\n');
    publishJobs(bus, region, compress(Buffer.from(text)), preferred);
  }
  for (const job of withSecrets) {
    publishJobs(bus, region, compress(encode(job), { hasSecrets: true }), preferred);
  }
}

/** Subscribes to a region's jobs; each goes to one of its agents. */
export function onJob(
  bus: Bus,
  region: string,
  handle: (job: Job) => void,
  onMalformed: OnMalformed,
  handleShort?: (jobs: readonly ShortJob[]) => void,
): Subscription {
  const read = readJobs(handle, onMalformed, handleShort);
  return bus.subscribe(jobSubject(region), read, { queue: jobQueue(region) });
}

/** Subscribes to jobs addressed to this agent. */
export function onDirectJob(
  bus: Bus,
  agent: string,
  handle: (job: Job) => void,
  onMalformed: OnMalformed,
  handleShort?: (jobs: readonly ShortJob[]) => void,
): Subscription {
  return bus.subscribe(directJobSubject(agent), readJobs(handle, onMalformed, handleShort));
}

function readJobs(
  handle: (job: Job) => void,
  onMalformed: OnMalformed,
  handleShort?: (jobs: readonly ShortJob[]) => void,
): (delivery: Delivery) => void {
  return ({ subject, data }) => {
    if (handleShort !== undefined && isCompressed(data)) {
      const lines = linesOf(decompress(data), MAX_SHORT_JOBS);
      handleShort(
        lines.flatMap((line) => decode(subject, line, shortJobParser, onMalformed) ?? []),
      );
      return;
    }
    const job = decode(subject, data, jobParser, onMalformed);
    if (job !== null) handle(job);
  };
}

export function sendStandingJobs(bus: Bus, agent: string, jobs: StandingJobs): boolean {
  return bus.publish(standingJobsSubject(agent), encode(jobs));
}

export function onStandingJobs(
  bus: Bus,
  agent: string,
  handle: (jobs: StandingJobs) => void,
  onMalformed: OnMalformed,
): Subscription {
  return listen(bus, standingJobsSubject(agent), standingJobsParser, onMalformed, (jobs) =>
    handle(jobs),
  );
}

export function sendUpgradeRequest(bus: Bus, agent: string, request: UpgradeRequest): boolean {
  return bus.publish(upgradeSubject(agent), encode(request));
}

export function onUpgradeRequest(
  bus: Bus,
  agent: string,
  handle: (request: UpgradeRequest) => unknown,
  onMalformed: OnMalformed,
): Subscription {
  return listen(bus, upgradeSubject(agent), upgradeRequestParser, onMalformed, handle);
}

/** Sends a sealed batch. It stays in the agent's spool until its receipt has come. */
export function sendBatch(bus: Bus, shard: number, agent: string, message: Uint8Array): boolean {
  return bus.publish(resultSubject(shard, agent), message);
}

/** Subscribes to the batches of one shard, or all. `agent` is authenticated by the broker. */
export function onBatch(
  bus: Bus,
  shard: number | '*',
  handle: (agent: string, message: Uint8Array) => void,
): Subscription {
  return bus.subscribe(resultsOfShard(shard), ({ subject, data }) => {
    const agent = subject.slice(subject.lastIndexOf('.') + 1);
    // The wildcard also matches traffic reports and captures.
    if (subject !== trafficSubject(agent) && subject !== captureSubject(agent))
      handle(agent, decompress(data));
  });
}

/** If the receipt is lost, the agent resends the batch. */
export function sendReceipt(bus: Bus, receipt: Receipt): boolean {
  return bus.publish(receiptSubject(receipt.agent), encode(receipt));
}

export function onReceipt(
  bus: Bus,
  agent: string,
  handle: (receipt: Receipt) => void,
  onMalformed: OnMalformed,
): Subscription {
  return listen(bus, receiptSubject(agent), receiptParser, onMalformed, (one) => handle(one));
}

/** Sends a sealed traffic report, with its `TrafficDetails` as JSON, and waits for its receipt. Throws `nats.unavailable`. */
export async function requestTraffic(
  bus: Bus,
  agent: string,
  message: Uint8Array,
  timeoutMs: number,
  details?: string,
): Promise<TrafficReceipt> {
  const data = await bus.request(trafficSubject(agent), message, timeoutMs, details);
  return trafficReceiptParser.parseJson(decoder.decode(data), 'receipt');
}

/**
 * `agent` is authenticated by the broker. If `handle` returns null, no reply is sent and the agent
 * retries.
 */
export function onTraffic(
  bus: Bus,
  handle: (agent: string, message: Uint8Array, details?: string) => Promise<TrafficReceipt | null>,
): Subscription {
  return bus.subscribe(allTraffic, async (delivery) => {
    const { subject, data, details } = delivery;
    const receipt = await handle(subject.slice(subject.lastIndexOf('.') + 1), data, details);
    if (receipt !== null) delivery.respond(encode(receipt));
  });
}

/** Sends a capture and waits until it is stored. Throws `nats.unavailable`. */
export async function requestCapture(
  bus: Bus,
  agent: string,
  capture: Capture,
  timeoutMs: number,
): Promise<void> {
  await bus.request(captureSubject(agent), encode(capture), timeoutMs);
}

/** `agent` is authenticated by the broker. If `handle` returns false, the agent retries. */
export function onCapture(
  bus: Bus,
  handle: (agent: string, capture: Capture) => Promise<boolean>,
  onMalformed: OnMalformed,
): Subscription {
  return listen(bus, allCaptures, captureParser, onMalformed, async (capture, delivery) => {
    const { subject } = delivery;
    const isDone = await handle(subject.slice(subject.lastIndexOf('.') + 1), capture);
    if (isDone) delivery.respond(new Uint8Array());
  });
}

/** Sends a keepalive and waits for the coordinator's time. Throws `nats.unavailable`. */
export async function requestBeat(
  bus: Bus,
  beat: Keepalive,
  timeoutMs: number,
): Promise<BeatReply> {
  const data = await bus.request(beatSubject(beat.region, beat.agent), encode(beat), timeoutMs);
  return beatReplyParser.parseJson(decoder.decode(data), 'heartbeat reply');
}

/** Answers keepalives. The broker authenticates the subject, so the sender must match it. */
export function onBeat(
  bus: Bus,
  handle: (beat: Keepalive) => BeatReply,
  onMalformed: OnMalformed,
): Subscription {
  return listen(bus, allBeats, beatParser, onMalformed, (beat, delivery) => {
    const { subject } = delivery;
    if (subject === beatSubject(beat.region, beat.agent)) delivery.respond(encode(handle(beat)));
    else onMalformed(subject, senderMismatch(subject, 'heartbeat'));
  });
}

/** Asks an agent to cosign a checkpoint. Any reply arrives through `onWitnessReply`. */
export function sendWitnessRequest(bus: Bus, agent: string, request: WitnessRequest): boolean {
  return bus.publish(witnessSubject(agent), encode(request));
}

export function onWitnessRequest(
  bus: Bus,
  agent: string,
  handle: (request: WitnessRequest) => unknown,
  onMalformed: OnMalformed,
  handleTail?: (request: TailRequest) => void,
): Subscription {
  return listen(bus, witnessSubject(agent), toWitnessParser, onMalformed, (request) =>
    'kind' in request ? handleTail?.(request) : handle(request),
  );
}

export function sendTailRequest(bus: Bus, agent: string, request: TailRequest): boolean {
  return bus.publish(witnessSubject(agent), encode(request));
}

/** Malformed answers are left to `onWitnessReply`, which shares the subject. */
export function onTailAnswer(
  bus: Bus,
  agent: string,
  handle: (answer: TailAnswer) => void,
): Subscription {
  const ignore = (): void => undefined;
  return listen(bus, allCosignatures, fromWitnessParser, ignore, (answer, { subject }) => {
    if ('kind' in answer && subject === cosignSubject(agent) && answer.agent === agent)
      handle(answer);
  });
}

export function sendWitnessReply(bus: Bus, reply: WitnessReply | TailAnswer): boolean {
  return bus.publish(cosignSubject(reply.agent), encode(reply));
}

/** A reply whose agent does not match its subject is malformed. */
export function onWitnessReply(
  bus: Bus,
  handle: (reply: WitnessReply) => void,
  onMalformed: OnMalformed,
): Subscription {
  return listen(bus, allCosignatures, fromWitnessParser, onMalformed, (reply, { subject }) => {
    if ('kind' in reply) return;
    if (subject === cosignSubject(reply.agent)) handle(reply);
    else onMalformed(subject, senderMismatch(subject, 'answer of a witness'));
  });
}

/** Broadcasts a cosigned checkpoint to all agents. */
export function sendSeen(bus: Bus, notice: SeenNotice): boolean {
  const data = encode(notice);
  bus.publish(seenCopySubject, data);
  return bus.publish(seenSubject, data);
}

export function onSeen(
  bus: Bus,
  handle: (notice: SeenNotice) => void,
  onMalformed: OnMalformed,
): Subscription {
  return listen(bus, seenSubject, seenNoticeParser, onMalformed, (notice) => handle(notice));
}

/** For coordinators, the sender included. */
export function onSeenCopy(
  bus: Bus,
  handle: (notice: SeenNotice) => void,
  onMalformed: OnMalformed,
): Subscription {
  return listen(bus, seenCopySubject, seenNoticeParser, onMalformed, (notice) => handle(notice));
}

function listen<T>(
  bus: Bus,
  subject: string,
  parser: Parser<T>,
  onMalformed: OnMalformed,
  handle: (message: T, delivery: Delivery) => unknown,
): Subscription {
  return bus.subscribe(subject, (delivery) => {
    const message = decode(delivery.subject, delivery.data, parser, onMalformed);
    return message === null ? undefined : handle(message, delivery);
  });
}

function senderMismatch(subject: string, what: string): TrustMonitorError {
  return new TrustMonitorError('message.malformed', `${what} names another agent`, {
    where: subject,
  });
}

/** Splits into at most `limit` lines; the last holds the remainder. */
function linesOf(data: Uint8Array, limit: number): Uint8Array[] {
  const end = limit > 1 ? data.indexOf(0x0a) : -1;
  return end < 0 ? [data] : [data.subarray(0, end), ...linesOf(data.subarray(end + 1), limit - 1)];
}

function encode(message: unknown): Uint8Array {
  return encoder.encode(JSON.stringify(message));
}

function decode<T>(
  subject: string,
  data: Uint8Array,
  parser: Parser<T>,
  onMalformed: OnMalformed,
): T | null {
  try {
    return parser.parseJson(decoder.decode(data), subject);
  } catch (error) {
    const known = isTrustMonitorError(error)
      ? error
      : new TrustMonitorError('message.malformed', `${subject}: not UTF-8`, { cause: error });
    onMalformed(subject, known);
    return null;
  }
}
