// When and where each file runs, by its measured time. Nothing here decides whether it runs.
import { availableParallelism } from 'node:os';
import type { TestSpecification } from 'vitest/node';
import { StepFailed } from '../steps.mjs';
import { toRelativePath } from './files.ts';
import { findTime } from './times.ts';

/** Tests wait more than they compute. But each has several processes, and more workers starve rounds that have a second. */
export const WORKERS = availableParallelism() + 2;

/** In which order vitest starts the files of a run. */
export type Order = (files: readonly TestSpecification[]) => TestSpecification[];

/**
 * The run then ends with short files, and not with one slow story on an idle machine.
 * Each of vitest's projects stays together, because a worker that changes its project must load all modules again.
 */
export const longestFirst: Order = (files) => {
  const length = ({ moduleId }: TestSpecification) =>
    findTime(toRelativePath(moduleId)).wallSeconds;
  const sorted = files.toSorted((a, b) => length(b) - length(a));
  return [...Map.groupBy(sorted, ({ project }) => project.name).values()].flat();
};

export const asListed =
  (paths: readonly string[]): Order =>
  (files) => {
    const place = ({ moduleId }: TestSpecification) => paths.indexOf(toRelativePath(moduleId));
    return files.toSorted((a, b) => place(a) - place(b));
  };

/** Gives each file, the costliest first, to the shard that has the least CPU time so far. */
export function takeShard(files: readonly string[], shard = '1/1'): string[] {
  const [index = 1, count = 1] = shard.split('/').map(Number);
  const cost = (file: string) => findTime(file).cpuSeconds;
  const shards = files.slice(0, count).map(() => ({ seconds: 0, files: [] as string[] }));
  for (const file of files.toSorted((a, b) => cost(b) - cost(a))) {
    const least = shards.reduce((a, b) => (b.seconds < a.seconds ? b : a));
    least.files.push(file);
    least.seconds += cost(file);
  }
  const own = shards[index - 1]?.files ?? [];
  if (own.length > 0) return own;
  throw new StepFailed(
    `The shard ${shard} has no test file. Write one from 1/${count} to ${shards.length}/${count}.`,
  );
}
