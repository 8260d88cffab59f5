/** Recognises a private target without asking a resolver. */
const PRIVATE_IP = /^(?:10\.\d+|192\.168|172\.(?:1[6-9]|2\d|3[01]))\.\d+\.\d+$|^f[cd][\da-f]{2}:/i;
const PRIVATE_NAME = /\.(?:lan|local|localdomain|internal|home|corp|home\.arpa)\.?$/i;

/** Whether a host is in a private network, by its looks. Loopback is not. */
export const looksPrivate = (host: string): boolean =>
  PRIVATE_IP.test(host) || PRIVATE_NAME.test(host);

/** Whether a monitor's `unknownReason` says that its agents may not probe its target. */
export const isForbiddenReason = (reason: string): boolean => / is an? \w+ address/.test(reason);
