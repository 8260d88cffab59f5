/** The server's unit for systemd. */
import { hasOwnAgent } from '../../stack/own-agent.ts';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import { quoted } from '@trustmonitor/cli-base/quoted';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { programOf } from './service.ts';

/** Directives that only the system manager supports. */
const hardened = (capabilities: string): string => `User=trustmonitor
StateDirectory=trustmonitor
StateDirectoryMode=0700
CacheDirectory=trustmonitor-server
# Ports below 1024, and the pings of an agent.
AmbientCapabilities=${capabilities}
CapabilityBoundingSet=${capabilities}
LimitNOFILE=65536
# Its agent raises its own priority within this limit.
LimitNICE=-5
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes
PrivateDevices=yes
ProtectClock=yes
ProtectControlGroups=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK
# Its agent's plugins run in these, which hide the keys from them.
RestrictNamespaces=user mnt pid
RestrictRealtime=yes
RestrictSUIDSGID=yes
LockPersonality=yes
SystemCallArchitectures=native
`;

const capabilitiesOf = ({ data }: Places): string =>
  `CAP_NET_BIND_SERVICE${hasOwnAgent(pathsOf(data)) ? ' CAP_NET_RAW' : ''}`;

export const unitOf = (places: Places): string => `[Unit]
Description=TrustMonitor server: broker, database and coordinator
Documentation=https://github.com/trustmonitor/trustmonitor/blob/main/docs/operations.md
Wants=network-online.target
After=network-online.target time-set.target time-sync.target
StartLimitIntervalSec=0

[Service]
Type=exec
ExecStart=${programOf(places).map(quoted).join(' ')} server run
EnvironmentFile=${places.settings}
Restart=always
RestartSec=2
# Restarting does not fix invalid settings.
RestartPreventExitStatus=2
# The program arms the watchdog itself, and reports through systemd-notify.
NotifyAccess=all
WatchdogSignal=SIGKILL
# A backup that is killed for memory must not take the server with it.
OOMPolicy=continue
KillMode=mixed
TimeoutStopSec=60
${places.scope === 'system' ? hardened(capabilitiesOf(places)) : ''}UMask=0077

[Install]
WantedBy=${places.scope === 'system' ? 'multi-user' : 'default'}.target
`;
