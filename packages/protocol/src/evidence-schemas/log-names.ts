/** Names in signed notes: URLs without a scheme, as C2SP recommends. */

/** Origin of the network's log. */
export const logOrigin = (network: string): string => `trustmonitor/${network}/log`;

/** Key name of an agent as a witness. */
export const witnessName = (network: string, agent: string): string =>
  `trustmonitor/${network}/witness/${agent}`;
