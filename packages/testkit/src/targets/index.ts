export {
  makeAuthority,
  makeCertificate,
  type CertificateOptions,
  type Identity,
} from '@trustmonitor/servers';
export { startHttpTarget, type HttpTarget, type HttpTargetOptions } from './http-target.ts';
export {
  lineServer,
  replyOnce,
  startFullTarget,
  startRawTarget,
  startTlsTarget,
  type Behaviour,
} from './raw-target.ts';
export { closedPort, listen, LOOPBACK, type Target } from './target.ts';
export { hostileResponses, type HostileResponse } from './hostile-responses.ts';
export { startOtlpCollector, type CollectedSpan, type OtlpCollector } from './otlp-collector.ts';
export { startSmallHelloFront } from './small-hello-front.ts';
export { freePort, isFree } from './free-port.ts';
export { startStatusPage, STATUS_FEEDS } from './status-page.ts';
export * as vendorFeeds from './vendor-feeds.ts';
export { startNameServer, withResolver, type NameAnswer } from './name-server.ts';
export { startHelloFilter, type HelloFilter } from './hello-filter.ts';
