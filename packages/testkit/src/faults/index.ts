export { LOSSES, startFaultProxy, type FaultProxy, type Loss } from './proxy.ts';
export type { Direction, Toxics } from './toxics.ts';
