/** Anyone with a link can ask for its reports again and again, and verifying one is slow. */
import { digestOf } from '@trustmonitor/evidence';
import { MAX_GROUP_REPORTS, type RootFile } from '@trustmonitor/protocol';
import { PromiseCache } from '../../../platform/runtime/promise-cache.ts';
import { digestOfState } from '../../../platform/runtime/state-digest.ts';
import { readSignedReport, type SignedReport } from './signed.ts';

export class ReportCache {
  /** By all that a result follows from, so that none goes stale. The files are not kept. */
  readonly #read = new PromiseCache<SignedReport>(3 * MAX_GROUP_REPORTS);

  read(bytes: Uint8Array, root: RootFile): Promise<SignedReport> {
    const key = `${digestOfState(root)} ${digestOf(bytes)}`;
    return this.#read.get(key, 0, () => readSignedReport(bytes, root));
  }
}
