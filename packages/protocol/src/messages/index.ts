/** Messages over NATS. */
export * from './abilities.ts';
export * from './beat.ts';
export * from './capture.ts';
export * from './diagnostics.ts';
export * from './job.ts';
export * from './key-exchange.ts';
export * from './upgrade-request.ts';
export * from './passed-ping.ts';
export * from './receipt.ts';
export * from './repeats.ts';
export * from './result.ts';
export * from './retry-after.ts';
export * from './server-move.ts';
export * from './exemplars.ts';
export * from './traffic.ts';
export * from './traffic-details.ts';
export * from './value-result.ts';
export * from './witness.ts';
export * from './witness-tail.ts';
export {
  lastResortFileParser,
  type LastResortFile,
  type LastResortOrder,
  type LastResortOrders,
  type LastResortReport,
  type LastResortStatus,
} from './last-resort.ts';
