/** The verified check definition of each monitor, so that later jobs need only name its digest. */
import { canonicalBytes, digestOf } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { CheckDefinition, Job, ShortJob } from '@trustmonitor/protocol';

export type KnownChecks = ReturnType<typeof createKnownChecks>;

/** Some 100,000 ordinary checks. */
const MAX_CHARACTERS = 64_000_000;

export function createKnownChecks(maxCharacters = MAX_CHARACTERS) {
  /** By monitor, oldest first. As text: it is smaller, and comparing it takes 2 us where hashing takes 60. */
  const known = new Map<string, { readonly digest: string; readonly text: string }>();
  let characters = 0;

  function forget(monitor: string): void {
    characters -= known.get(monitor)?.text.length ?? 0;
    known.delete(monitor);
  }

  function textOf(monitor: string, digest: string): string | null {
    const check = known.get(monitor);
    return check?.digest === digest ? check.text : null;
  }

  return {
    /** Whether the definition is the one that the digest names; if so, it is remembered. */
    matches({ monitor, check: { digest, definition } }: Pick<Job, 'monitor' | 'check'>): boolean {
      const text = JSON.stringify(definition);
      if (textOf(monitor, digest) === text) return true;
      if (digestOf(canonicalBytes(definition), nodeVerifier.sha256) !== digest) return false;
      forget(monitor);
      known.set(monitor, { digest, text });
      characters += text.length;
      for (const oldest of known.keys()) {
        if (characters <= maxCharacters) break;
        forget(oldest);
      }
      return true;
    },
    /** Null when the definition is not known. */
    complete(job: ShortJob): Job | null {
      const text = textOf(job.monitor, job.check);
      if (text === null) return null;
      const definition = JSON.parse(text) as CheckDefinition;
      return { ...job, check: { digest: job.check, definition } };
    },
  };
}
