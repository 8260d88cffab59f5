/** The kinds of warning. To add one, add a file to this folder and a line here. */
import { takesPings } from '@trustmonitor/protocol';
import type { WarningKind } from '../kind.ts';
import { ADDRESS } from './address.ts';
import { CERTIFICATE } from './certificate.ts';
import { DNSSEC } from './dnssec.ts';
import { INTERMITTENT } from './intermittent.ts';
import { LOSS } from './loss.ts';
import { MOVED } from './moved.ts';
import { REGION } from './region.ts';
import { SECRET } from './secret.ts';
import { SERVER } from './server.ts';
import { SETUP } from './setup.ts';
import { SLOW } from './slow.ts';
import { BLOCKED, RATE_LIMITED } from './turned-away.ts';
import { UNCONFIRMED } from './unconfirmed.ts';
import { VALUES } from './values.ts';
import { WARN } from './warn.ts';

export const WARNING_KINDS: readonly WarningKind[] = [
  CERTIFICATE,
  // Reported by `domain-expiry/watch.ts`.
  { name: 'domain' },
  DNSSEC,
  SLOW,
  INTERMITTENT,
  REGION,
  UNCONFIRMED,
  MOVED,
  WARN,
  BLOCKED,
  RATE_LIMITED,
  SECRET,
  // Reported by `missing-ping.ts`.
  { name: 'ping', appliesTo: ({ check }) => takesPings(check) },
  LOSS,
  SERVER,
  SETUP,
  VALUES,
  ADDRESS,
];
