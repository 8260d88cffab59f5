/** `tls`: a handshake and certificate check. */
import type { TlsCheck } from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { awaitAcceptance } from '../net/client-acceptance.ts';
import { connectTls } from '../net/connect.ts';
import { tlsProfile } from '../net/tls-profile.ts';
import type { Probe } from '../probe.ts';

export const probeTls: Probe<TlsCheck> = (check, context) =>
  attempt(check, context, async (run) => {
    const { host, port, tls } = check;
    const endpoint = { host, port, ipFamily: tls.ipFamily };
    const profile = tlsProfile(tls, run.secrets, 'browser');
    const socket = await connectTls(run, endpoint, profile, tls.alpn);
    if (tls.client !== null) await awaitAcceptance(run, socket);
  });
