/**
 * Gets RFC 3161 time-stamps of the latest checkpoint from one authority: after each new record or
 * report, and otherwise hourly. The authority sees only a hash.
 */
import { HOUR_MS } from '@trustmonitor/protocol';
import { encodeUtf8, parseNote } from '@trustmonitor/evidence';
import { openTimestamp, timestampRequest, tokenOfResponse } from '@trustmonitor/evidence/node';
import { timeLimit } from '@trustmonitor/timeouts';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import { selectNewestCheckpoint } from '../../../platform/store/checkpoints.ts';
import { boundedBody } from '../../../platform/runtime/bounded-body.ts';
import { countFailure, insertTimestamp, isTimestampDue } from './timestamps-table.ts';
import { errorText } from '../../../platform/runtime/errors.ts';
import { outside } from '../../../platform/runtime/outside.ts';
import { BackgroundJob, type JobPlan } from '../../../platform/runtime/background-job.ts';
import { BEAT_MS } from '../../../platform/runtime/tick.ts';
import type { CalmDeps } from '../../../platform/runtime/calm.ts';

const POLL_EVERY_MS = 1_000;
/** Between two requests: public authorities limit their rate. It ends on a beat, after 15 seconds or more. */
const PAUSE_MS = 20_000;
const RETRY_MS = 60_000;
const TIMEOUT_MS = 30_000;
const MAX_ANSWER_BYTES = 32 * 1024;

export class Timestamper extends BackgroundJob<TaskDeps & CalmDeps> {
  protected readonly plan: JobPlan;
  readonly #url: string;

  /** `number` tells the jobs of several authorities apart. */
  constructor(url: string, deps: TaskDeps & CalmDeps, number = 1) {
    super(deps);
    this.#url = url;
    const name = `get-time-stamps-${number}`;
    this.plan = {
      name,
      failure: 'cannot get a time-stamp',
      everyMs: POLL_EVERY_MS,
      rest: this.deps.calm.rest(BEAT_MS, ['log']),
    };
  }

  /** A record's checkpoint follows it. */
  protected override isIdle(): boolean {
    return this.deps.calm.hasSettled(['log']);
  }

  async run(): Promise<number> {
    try {
      return (await this.stampIfDue()) ? PAUSE_MS : POLL_EVERY_MS;
    } catch (error) {
      const fields = { err: error, authority: new URL(this.#url).host };
      if (!this.isStopping) this.fail(error, this.plan.failure, fields);
      return RETRY_MS;
    }
  }

  /** Returns whether it was due. Stores only a token that verifies. */
  async stampIfDue(): Promise<boolean> {
    const { database, clock } = this.deps;
    if (!(await isTimestampDue(database, this.#url, clock() - HOUR_MS))) return false;
    // Includes checkpoints without cosignatures: an external clock matters most while witnesses are
    // offline.
    const newest = await selectNewestCheckpoint(database, { cosigned: false });
    if (newest === null) return false;
    const { size, note } = newest;
    const checkpoint = parseNote(note).text;
    const token = await this.#ask(encodeUtf8(checkpoint)).catch(async (error: unknown) => {
      await countFailure(database, this.#url, errorText(error));
      throw error;
    });
    await insertTimestamp(database, this.#url, { size, checkpoint, token }, clock());
    return true;
  }

  async #ask(data: Uint8Array): Promise<Uint8Array> {
    const response = await outside.setting.request(this.#url, {
      method: 'POST',
      headers: { 'content-type': 'application/timestamp-query' },
      body: Buffer.from(timestampRequest(data)),
      signal: timeLimit(TIMEOUT_MS, this.stopSignal),
    });
    const body = await boundedBody(response, MAX_ANSWER_BYTES);
    if (!response.ok) throw new Error(`the authority answered HTTP ${response.status}`);
    const token = tokenOfResponse(body);
    openTimestamp(token, data);
    return token;
  }
}
