/** Every setting of the command, for `--help` and for docs/configuration.md. */
import type { SettingDescription } from '@trustmonitor/coordinator';

export const COMMAND_SETTINGS = {
  command: {
    TM_URL: {
      unset: 'the local stack’s, else that of `login`',
      what: 'The address of the API (`--url`).',
    },
    TM_TOKEN: { unset: 'the local stack’s, else that of `login`', what: 'The API token.' },
    TM_TOKEN_FILE: { what: 'A file that holds it instead (`--token-file`).' },
    TM_DATA_DIR: {
      unset: '`.trustmonitor`, else the installed server’s',
      what: 'The folder of the local stack’s keys, database and logs (`--data`).',
    },
    TM_CACHE_DIR: { unset: '`~/.cache/trustmonitor`', what: 'The folder for downloads.' },
    NO_COLOR: { what: 'Turns colours off.' },
  },
  up: {
    TM_HTTP_ADDR: {
      unset: '`127.0.0.1:7070`, or the next free port',
      what: 'The address of the API (`--http-addr`).',
    },
    TM_NETWORK: {
      fallback: 'local',
      what: 'The name of the installation, which is in everything signed.',
    },
    TM_ALLOW_TARGETS: {
      fallback: '127.0.0.0/8,::1/128',
      what: 'The private addresses that its agents may probe. Outside the demo, the default also has `10.0.0.0/8`, `172.16.0.0/12` and `192.168.0.0/16`.',
    },
    DATABASE_URL: { unset: 'a local server', what: 'Your own PostgreSQL.' },
    TM_NATS_URL: { unset: 'a local server', what: 'Your own NATS.' },
    TM_POSTGRES_SERVER: {
      unset: 'the distribution’s, else bundled',
      what: 'The `postgres` program to start, or `bundled`. Existing data keeps its major version.',
    },
    TM_NATS_SERVER: {
      unset: 'found on `PATH`, else fetched; an installed server fetches first',
      what: 'The `nats-server` program to start.',
    },
    TM_BACKUP_TO: {
      unset: '`backups` in the data folder',
      what: 'Where daily [backups](backups.md#back-up) go: a full path, `s3://BUCKET/FOLDER`, or `off`.',
    },
    TM_LOG_LEVEL: { fallback: 'info', what: 'The log level of the processes that it starts.' },
  },
  server: {
    TM_ACME_URL: { unset: 'set for a public name', what: 'The ACME directory.' },
    TM_ACME_PORT: { fallback: '80', what: 'The port for challenges, open only during an order.' },
    TM_POSTGRES_PORT: { unset: '`7432`', what: 'The port of the local PostgreSQL, on loopback.' },
  },
} as const satisfies Record<string, Record<string, SettingDescription>>;
