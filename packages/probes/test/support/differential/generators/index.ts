import type { Generator } from '../generator.ts';
import { certificateChains } from './certificate-chains.ts';
import { dnsZones } from './dns-zones.ts';
import { httpResponses } from './http-responses.ts';
import { http2Responses } from './http2-responses.ts';
import { redirects } from './redirects.ts';

export const GENERATORS: readonly Generator[] = [
  httpResponses,
  http2Responses,
  redirects,
  certificateChains,
  dnsZones,
];
