/** What `incidents ack` and `warnings ack` share. */
import { Option } from 'commander';
import { instant } from '../../platform/output/words.ts';

export const ackLengthOption = (): Option =>
  new Option('--for <duration>', "notify again after this time (default: the route's ackTimeout)");

export const describeAck = (by: string, until: string | undefined): string =>
  `by ${by}${until === undefined ? '' : ` until ${instant(until)}`}`;
