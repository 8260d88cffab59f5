export { OutboundClient, outbound, type ClientOptions, type OutboundRequest } from './client.ts';
export { endpoint, OutboundError } from './failure.ts';
export { NO_METADATA, type Guard } from './guard.ts';
export { OUTBOUND_HANDSHAKE } from './handshake.ts';
export { chooseProxy } from './proxy.ts';
export { connectTcp, racing, RacingSocket } from './race.ts';
export type { Reply } from './reply.ts';
export { defaultAuthorities, trustedAuthorities, trustMachineAuthorities } from './authorities.ts';
