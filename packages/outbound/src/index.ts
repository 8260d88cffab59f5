export { OutboundClient, outbound, type ClientOptions, type OutboundRequest } from './client.ts';
export { OutboundError } from './failure.ts';
export { connectTcp, racing, RacingSocket } from './race.ts';
export type { Reply } from './reply.ts';
export { trustedAuthorities } from './authorities.ts';
