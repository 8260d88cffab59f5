/**
 * Logs the rule of each new revision of a monitor, and a marker for each new record and report. It follows the
 * tables, so it catches up after an upgrade or a missing key, and a large `apply` never holds the log's lock.
 */
import {
  digestOf,
  logsRules,
  markerPayload,
  saltDigestOf,
  signEnvelope,
  signRule,
  type Signer,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { formatTimestamp, PAYLOAD_TYPES } from '@trustmonitor/protocol';
import { underNewestRing, requireNewestRing, type KeyRings } from '../../../core/keys/keyrings.ts';
import { selectCosignedPlaces } from '../../../platform/store/checkpoints.ts';
import type { ReportKey } from '../../../core/keys/report-key.ts';
import { hasUnmarked, insertMarkers, selectUnmarked } from './markers-table.ts';
import {
  hasUnloggedRevisions,
  insertRules,
  selectUnloggedRevisions,
  type StoredRule,
  type UnloggedRevision,
} from './rules-table.ts';
import { logSigned } from '../../../core/signing/documents.ts';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../../platform/runtime/background-job.ts';
import { BEAT_MS } from '../../../platform/runtime/tick.ts';
import { ONLY_SETTINGS, type CalmDeps } from '../../../platform/runtime/calm.ts';

/** Decisions wait while the log is locked. */
const AT_ONCE = 200;

interface RegistrarDeps extends TaskDeps, CalmDeps {
  readonly keyRings: Pick<KeyRings, 'ring' | 'refresh'>;
  readonly reportKey: Pick<ReportKey, 'current'>;
}

export class Registrar extends BackgroundJob<RegistrarDeps> {
  protected readonly plan = {
    name: 'log-rules',
    failure: 'cannot log the rules and markers of monitors',
    everyMs: 1_000,
    rest: this.deps.calm.rest(BEAT_MS, ['log']),
    retryMs: 10_000,
  };
  #hadWork = false;

  /** Rules may wait for a new key ring's cosignatures. */
  protected override isIdle(): boolean {
    return !this.#hadWork || this.deps.calm.hasSettled(ONLY_SETTINGS);
  }

  async run(): Promise<void> {
    const { database, keyRings } = this.deps;
    const found = await Promise.all([hasUnloggedRevisions(database), hasUnmarked(database)]);
    this.#hadWork = found.includes(true);
    if (!this.#hadWork) return;
    while (!this.isStopping) {
      const count = await underNewestRing(database, keyRings, () => this.#logNext());
      if (count < AT_ONCE) return;
    }
  }

  /** Returns how many leaves were added. */
  async #logNext(): Promise<number> {
    const { database, keyRings, reportKey, clock } = this.deps;
    // Before the first agent joins, no witness could date a rule.
    if (!logsRules(keyRings.ring) || keyRings.ring.policy?.quorum === null) return 0;
    const revisions = await selectUnloggedRevisions(database, AT_ONCE);
    const unmarked = await selectUnmarked(database, AT_ONCE);
    if (revisions.length + unmarked.length === 0) return 0;
    const [ring, signer, nowMs] = [keyRings.ring, reportKey.current, clock()];
    // An invalid rule would invalidate the evidence of every incident under it.
    if (signer === null || !ring.inForceAt(nowMs)) return 0;
    // Wait until the ring is cosigned: its agents may not be running yet, and later ones would
    // cosign instead.
    const place = (await selectCosignedPlaces(database, [ring.digest])).get(ring.digest);
    if (place?.checkpoint === null) return 0;
    const rules = revisions.map((revision) => ruleOf(revision, ring, signer, nowMs));
    const markers = unmarked.map(({ salt, ...marked }) => {
      const payload = markerPayload(marked.monitor, salt, marked.number);
      const envelope = signEnvelope(PAYLOAD_TYPES.marker, payload, signer);
      return { ...marked, digest: digestOf(payload), envelope };
    });
    await database.transaction(async (tx) => {
      await insertRules(tx, rules);
      await insertMarkers(tx, markers);
      await logSigned(tx, 'rule', rules, signer);
      await logSigned(tx, 'marker', markers, signer);
      await requireNewestRing(tx, ring);
    });
    return rules.length + markers.length;
  }
}

function ruleOf(
  { revision, definition, salt }: UnloggedRevision,
  { network, version, digest }: TrustedKeyRing,
  signer: Signer,
  nowMs: number,
): StoredRule {
  const { id: monitor, enabled, intervalMs, regions, policy, check } = definition;
  const predicate = {
    network,
    monitor,
    revision,
    enabled,
    intervalMs,
    regions,
    policy,
    saltDigest: saltDigestOf(salt),
    recordedAt: formatTimestamp(nowMs),
    keyring: { version, digest },
  };
  return { monitor, revision, ...signRule(predicate, check, signer) };
}
