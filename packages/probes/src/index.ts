export type {
  AddressTurns,
  Attempt,
  DelayMeter,
  HelloWatch,
  LookupOutcome,
  Probe,
  ProbeContext,
  ResolverSettings,
  ResolverWatch,
  TlsServer,
} from './probe.ts';
export {
  findBrowser,
  findBrowserPrograms,
  findProgram,
  type BrowserSettings,
} from './browser/find.ts';
export { Browsers } from './browser/pool.ts';
export { BoundedCache } from './cache.ts';
export { AddressBook } from './address-book.ts';
export { choosesAddress } from './each-address/in-turn.ts';
export { createGuard, type Guard } from './guard.ts';
export { compareHellos } from './http/compare-hellos.ts';
export { tryProxy } from './http/try-proxy.ts';
export { whyNoPing } from './net/ping.ts';
export { tryResolver, type ResolverQuestion } from './net/try-resolver.ts';
export { registeredDomain, reverseName, isPublicName } from './net/host-name.ts';
export { emptyPhases } from './observation.ts';
export { readPlugins, type Plugin, type Plugins } from './plugins/catalogue.ts';
export { createPluginHost, type PluginHost } from './plugins/host.ts';
export { PROBES } from './registry.ts';
export { runCheck, type Random } from './run-check.ts';
export {
  investigate,
  planFor,
  type InvestigationContext,
  type Plan,
} from './diagnosis/investigate.ts';
export { hasUsedTimeout, listFindings, MAX_FINDINGS } from './timing.ts';
export { validateCheck } from './validate/check.ts';
export { withValuesInVote } from './values/read-values.ts';
