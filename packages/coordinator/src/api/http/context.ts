/** The parts of the coordinator that routes may use. */
import type { LastResortAssigner } from '../../notifying/self-monitoring/last-resort.ts';
import type { Bus } from '@trustmonitor/bus';
import type { Logger } from 'pino';
import type { TypeBoxTypeProvider } from '@fastify/type-provider-typebox';
import type { FastifyBaseLogger, FastifyInstance } from 'fastify';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { AnomalyDetector } from '../../alerting/anomalies/detector.ts';
import type { BorrowedPlaces } from '../../fleet/second-opinions/index.ts';
import type { AgentRoster } from '../../core/agents/roster.ts';
import type { Clock, TimeDoubts } from '../../platform/runtime/clock.ts';
import type { ApiSettings } from './settings.ts';
import type { DecisionLoop } from '../../core/loop/decision-loop.ts';
import type { DrainPoller } from '../../fleet/drains/poller.ts';
import type { Credentials } from '../../core/agents/credentials.ts';
import type { GateStats } from '../../publishing/deploy-gate/stats.ts';
import type { Enrolment } from '../../fleet/enrolment/enrolment.ts';
import type { Transparency } from '../../history/evidence/log/transparency.ts';
import type { Expiries } from '../../notifying/self-monitoring/expiry/expiries.ts';
import type { MemoryAlerts } from '../../notifying/in-memory/memory-alerts.ts';
import type { SelfCheck } from '../../notifying/self-monitoring/self-check/self-check.ts';
import type { ReportKey } from '../../core/keys/report-key.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { Metrics } from '../../publishing/metrics/metrics.ts';
import type { PingAddresses } from '../../fleet/heartbeats/addresses.ts';
import type { PingIntake } from '../../fleet/heartbeats/ping-intake.ts';
import type { TestRunInbox } from '../../manage/test-runs/inbox.ts';
import type { TokenCache } from '../../manage/sign-in/token-cache.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { Database, Pool } from '../../platform/store/database.ts';
import type { PageDirectory } from '../../publishing/status-pages/definitions/directory.ts';
import type { CalmDeps } from '../../platform/runtime/calm.ts';

export interface ApiContext extends CalmDeps {
  readonly database: Database;
  /** For history, which may be ten seconds old: the read replica, if there is one. */
  readonly reader: Database;
  /** Has reserved connections. The routes of `URGENT_ROUTES` get it as their `database`. */
  readonly urgentDatabase: Database;
  /** For background jobs, whose polls then share the statement of all others. */
  readonly backgroundDatabase: Database;
  readonly countWaiting: Pool['countWaiting'];
  readonly bus: Bus;
  readonly brokerLink: { readonly isDeaf: boolean };
  /** True in the last seconds of a reload, when the parts behind this API have stopped and their successors start. */
  readonly isBeingReplaced: () => boolean;
  readonly loop: DecisionLoop;
  readonly roster: AgentRoster;
  readonly borrowed: BorrowedPlaces;
  readonly lastResort: Pick<LastResortAssigner, 'agents' | 'machines' | 'storedSwitch' | 'run'>;
  readonly testRunInbox: TestRunInbox;
  /** Drained agents and regions. Refresh after a change. */
  readonly drains: Pick<DrainPoller, 'look' | 'regions' | 'agents'>;
  readonly keyRings: KeyRings;
  readonly secretBox: SecretBox;
  /** The key that records are signed with. */
  readonly reportKey: Pick<ReportKey, 'forRecords' | 'inForce' | 'state'>;
  /** Null if the network has no transparency log. */
  readonly transparency: Transparency | null;
  readonly pings: PingAddresses;
  readonly pingIntake: Pick<PingIntake, 'take' | 'hold' | 'hasWritingPeer'>;
  /** Knows callers during a database outage. */
  readonly tokens: TokenCache;
  readonly enrolment: Enrolment;
  /** Issues agents' broker credentials; null if the broker has a static user list. */
  readonly credentials: Credentials | null;
  /** Certificates and keys that expire. */
  readonly expiries: Pick<Expiries, 'known'>;
  readonly settings: ApiSettings;
  /** This coordinator. */
  readonly me: { readonly id: string; readonly name: string };
  /** Why a new connection to the database fails, or null. */
  readonly findConnectionFault: () => Promise<string | null>;
  /** Null in tests that run without it. */
  readonly selfCheck: Pick<SelfCheck, 'health'> | null;
  readonly alertsInMemory: MemoryAlerts;
  /** The baselines of monitors. */
  readonly anomalies: Pick<AnomalyDetector, 'usualOf' | 'usualFormOf'>;
  readonly metrics: Pick<Metrics, 'text' | 'probesOf'>;
  /** Status pages by id and domain. Refresh after a change. */
  readonly directory: PageDirectory;
  readonly gateStats: GateStats;
  readonly clock: Clock;
  /** Without the jumps that are not confirmed. */
  readonly settled: Clock;
  readonly time: TimeDoubts;
  readonly log: Logger;
}

/** Where routes are registered. Their handlers are typed by their TypeBox schemas. */
export type Router = FastifyInstance<
  Server,
  IncomingMessage,
  ServerResponse,
  FastifyBaseLogger,
  TypeBoxTypeProvider
>;
