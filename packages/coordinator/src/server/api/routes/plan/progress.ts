/** Streams the progress of an apply as NDJSON. */
import type { ApplyEvent, PlanResult } from '@trustmonitor/protocol';
import { partsOf } from '../../../../monitors/apply.ts';
import type { ApiContext } from '../../context.ts';
import { problemOfError } from '../../problems.ts';
import type { OutStream } from '../../stream.ts';

export type ApplyStep = Extract<ApplyEvent, { type: 'apply.progress' }>['step'];

export async function streamProgress(
  stream: OutStream,
  apply: (emit: (step: ApplyStep, done: number) => void) => Promise<PlanResult>,
  { log }: Pick<ApiContext, 'log'>,
): Promise<void> {
  const send = (event: ApplyEvent): boolean => stream.write(`${JSON.stringify(event)}\n`);
  try {
    const result = await apply((step, done) => send({ type: 'apply.progress', step, done }));
    for (const changes of partsOf(result.changes)) {
      send({ type: 'apply.changes', changes });
      await stream.caughtUp();
    }
    const { owner, slos } = result;
    send({ type: 'apply.done', owner, ...(slos === undefined ? {} : { slos }) });
  } catch (error) {
    send({ type: 'apply.failed', problem: problemOfError(error, log) });
  }
  stream.end();
}
