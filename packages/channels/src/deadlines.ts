/**
 * How long a receiver may take, and when its sender stops keeping others waiting.
 *
 * Each transport sets its own deadlines, because its protocol says how long an answer may take. They run to minutes,
 * so a sender renews a short claim on the message meanwhile, and starts the next message beside a slow one.
 */
import type { Wait } from './channel.ts';

/** For each HTTP request. A cold serverless function can take half a minute, and its gateway as long. */
export const HTTP_ANSWER_MS = 60_000;

/** RFC 5321 section 4.5.3.2. It names no limit for TLS, which no server delays on purpose. */
export const SMTP_WAIT_MS = {
  tls: 60_000,
  greeting: 300_000,
  command: 300_000,
  data: 120_000,
  content: 180_000,
  confirmation: 600_000,
} as const;

/** After so long, an attempt goes on beside the next one. */
export const SLOW_MS = 2_000;

export const describeTimeout = ({ what }: Wait, waitedMs: number): string =>
  `no answer in time: waited ${Math.round(waitedMs / 1_000)} s for ${what}`;

export const describeUnconfirmed = (error: string): string => `sent, but not confirmed: ${error}`;
