/** The agent's systemd units and launchd job, with placeholders that the install script fills. */
import { BROWSER_SERVICE, BROWSER_SOCKET } from './browser.ts';

const SERVICE = `[Unit]
Description=TrustMonitor agent
Wants=network-online.target
After=network-online.target time-set.target time-sync.target
StartLimitIntervalSec=0

[Service]
Type=exec
ExecStart="@BASE@/current/node" "@BASE@/current/packages/agent/dist/main.js"
Restart=always
RestartSec=2
# Settings that are wrong, or an agent that has not joined yet.
RestartPreventExitStatus=2
# The program arms the watchdog itself, and reports through systemd-notify.
NotifyAccess=all
WatchdogSignal=SIGKILL
KillMode=mixed
TimeoutStopSec=20
EnvironmentFile=@SETTINGS@/agent.env
# Empty where public authorities have signed all certificates of the server.
Environment="NODE_EXTRA_CA_CERTS=@SETTINGS@/ca.pem"
# glibc then returns freed memory to the system.
Environment=MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=16384
LimitNOFILE=65536
# An agent that waits for a core reports longer times. It raises its own priority within this limit.
LimitNICE=-5
CPUWeight=300
`;

/** Mirrors deploy/systemd/trustmonitor-agent.service, which explains each setting. */
const HARDENED = `DynamicUser=yes
StateDirectory=trustmonitor-agent
StateDirectoryMode=0700
WorkingDirectory=%S/trustmonitor-agent
Environment=TM_DATA_DIR=%S/trustmonitor-agent
NoNewPrivileges=yes
CapabilityBoundingSet=CAP_NET_RAW
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes
PrivateDevices=yes
PrivateUsers=yes
ProtectClock=yes
ProtectControlGroups=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectProc=invisible
RemoveIPC=yes
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
LockPersonality=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallFilter=~@privileged
SystemCallFilter=capset setuid setuid32
SystemCallErrorNumber=EPERM
UMask=0077
`;

/** Mirrors deploy/systemd/trustmonitor-ban-helper.service. */
const BAN_HELPER = `[Unit]
Description=TrustMonitor ban helper
Before=trustmonitor-agent.service

[Service]
Type=exec
ExecStart="@BASE@/current/node" "@BASE@/current/packages/agent/dist/main.js" ban-helper @PORTS@
Restart=always
RestartSec=2
RestartPreventExitStatus=2

DynamicUser=yes
Group=trustmonitor-bans
RuntimeDirectory=trustmonitor-bans
RuntimeDirectoryMode=0750

AmbientCapabilities=CAP_NET_ADMIN
CapabilityBoundingSet=CAP_NET_ADMIN
NoNewPrivileges=yes
RestrictAddressFamilies=AF_UNIX AF_NETLINK
ProtectSystem=strict
ProtectHome=yes
PrivateDevices=yes
ProtectControlGroups=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
RestrictNamespaces=yes
LockPersonality=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallErrorNumber=EPERM
UMask=0077

[Install]
WantedBy=multi-user.target
`;

const AGENT_ENV = `# Settings of the agent; docs/configuration.md has all of them.
# Private networks that the agent may check. Default: none.
#TM_ALLOW_TARGETS=10.20.0.0/16
`;

const LAUNCHD = `<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<plist version="1.0"><dict>
  <key>Label</key><string>trustmonitor.agent</string>
  <key>ProgramArguments</key>
  <array><string>/bin/sh</string><string>@BASE@/current/manage</string><string>run</string></array>
  <key>StandardOutPath</key><string>@DATA@/agent.log</string>
  <key>StandardErrorPath</key><string>@DATA@/agent.log</string>
  <key>RunAtLoad</key><true/>
  <key>KeepAlive</key><true/>
</dict></plist>
`;

/** By their names below `/install/`. */
export const SERVICE_FILES = {
  'agent.env': AGENT_ENV,
  'system-unit': `${SERVICE}${HARDENED}\n[Install]\nWantedBy=multi-user.target\n`,
  // Without root: runs while the user is logged in, or with `loginctl enable-linger`.
  'user-unit': `${SERVICE}Environment="TM_DATA_DIR=@DATA@"\nUMask=0077\n\n[Install]\nWantedBy=default.target\n`,
  'ban-helper-unit': BAN_HELPER,
  'browser-socket': BROWSER_SOCKET,
  'browser-unit': BROWSER_SERVICE,
  launchd: LAUNCHD,
};
