/** The settings that routes read. */
import type { InstallerSettings } from '../../manage/installer/line.ts';
import type { GateSettings } from '../../publishing/deploy-gate/gate.ts';
import type { ShownSettings } from '../../notifying/self-monitoring/shown-settings.ts';
import type { OidcSettings } from '../../manage/sign-in/oidc/settings.ts';
import type { Endpoint } from '../../platform/runtime/environment.ts';
import type { TlsSettings } from './tls-settings.ts';
import type { ApiLimits } from './rate-and-size-limits.ts';

export interface ApiSettings extends InstallerSettings, ShownSettings {
  readonly network: string;
  readonly natsUrl: string;
  /** The public NKeys of the agents that run beside the coordinator, by name. */
  readonly ownAgents?: ReadonlyMap<string, string>;
  readonly tls?: TlsSettings | null;
  /** A copy of the root key, which signs new regions while the file exists. */
  readonly rootKeyFile?: string | null;
  /** The key of the backups, where TrustMonitor makes them. */
  readonly backupKeyFile?: string | null;
  readonly deadMan: Endpoint | null;
  /** RFC 3161 authorities that time-stamp the log. */
  readonly timestampUrls: readonly string[];
  /** Private networks that webhooks of status page subscribers may be in. */
  readonly subscriberNetworks: readonly string[];
  readonly metrics: MetricsSettings;
  /** API limits, named as in docs/api.md. */
  readonly apiLimits: ApiLimits;
  /** Addresses and CIDR blocks of proxies whose `X-Forwarded-For` is trusted. */
  readonly trustedProxies: readonly string[];
  /** Origins that may call the API with a token. */
  readonly corsOrigins: readonly string[];
  /** URL of a trace, with `{traceId}` in it; null: no links to traces. */
  readonly traceUrlTemplate: string | null;
  /** URL of a monitor's dashboard, with `{monitor}` in it; null: no links to one. */
  readonly dashboardUrlTemplate: string | null;
  /** URL of a search of logs; null: no links to logs. */
  readonly logsUrlTemplate: string | null;
  /** Deployment stages, and the policy that decides about them. */
  readonly gate: GateSettings;
  /** Single sign-on for the console; null if users sign in with tokens only. */
  readonly oidc: OidcSettings | null;
  readonly demo?: DemoSettings | null;
  /** Where `up` looks for the request to end its demo; null on a server that has none. */
  readonly demoEndFile?: string | null;
}

/** The control endpoint of the shop that `up` runs as a demo. */
export interface DemoSettings {
  readonly url: string;
  readonly secret: string;
}

export interface MetricsSettings {
  /** Whether `/metrics` answers without a token. */
  readonly isPublic: boolean;
  /** How many monitors get per-monitor series. */
  readonly monitors: number;
}
