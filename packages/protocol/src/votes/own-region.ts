/** The region of the agent that runs on a server which started as one machine. */
export const OWN_REGION = 'local';
