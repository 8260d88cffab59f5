/** Long work that needs only the database and plain data, so that it can run in either thread. */
import type { Database } from '../store/database.ts';

/** Awaited between two steps. False leaves the rest for later. */
export type Pace = () => Promise<boolean>;

export const FULL_SPEED: Pace = () => Promise.resolve(true);

/** Its input and output must survive `structuredClone`. `src/history-thread.ts` lists all tasks. */
export interface Task<Input, Output> {
  readonly name: string;
  run(database: Database, input: Input, pace: Pace): Promise<Output>;
}

export interface TaskThread {
  /** Whether the network is large enough for a second thread. */
  readonly isWanted: boolean;
  run<Input, Output>(task: Task<Input, Output>, input: Input, pace: Pace): Promise<Output>;
}

export interface TaskRunner {
  readonly database: Database;
  readonly thread?: TaskThread;
}

export function runTask<Input, Output>(
  { database, thread }: TaskRunner,
  task: Task<Input, Output>,
  input: Input,
  pace = FULL_SPEED,
): Promise<Output> {
  return thread?.isWanted === true
    ? thread.run(task, input, pace)
    : task.run(database, input, pace);
}
