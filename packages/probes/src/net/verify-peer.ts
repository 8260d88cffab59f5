/** Waits for the end of a TLS handshake, and judges the certificate. */
import type { TLSSocket } from 'node:tls';
import { closedFailure, ProbeFailure } from '../failure.ts';
import type { Run } from '../run.ts';
import type { Issued } from '../x509.ts';
import { certificateFailure } from './certificate-failure.ts';
import { ownCertificateOf, peerOf } from './certificates.ts';
import { readKeyExchange } from './hellos.ts';
import { certificateName } from './host-name.ts';
import { tlsFailure } from './tls-failure.ts';
import type { TlsProfile } from './tls-profile.ts';
import { withExpiring } from './validity.ts';

/** Its connection stays open until the attempt ends, for a protocol that must take leave. Send no secret over it. */
export class RefusedCertificate extends ProbeFailure {
  readonly socket: TLSSocket;

  constructor({ failureClass, message }: ProbeFailure, socket: TLSSocket) {
    super(failureClass, message);
    this.socket = socket;
  }
}

export function secure(
  run: Run,
  socket: TLSSocket,
  host: string,
  profile: TlsProfile,
): Promise<TLSSocket> {
  const startedAt = performance.now();
  run.onClose(() => socket.destroy());
  return run.step('tls', (done, fail) => {
    const onClose = (): void => fail(closedFailure('tls'));
    // Never removed: an unhandled error would crash the process.
    socket.on('error', (error: Error) => fail(tlsFailure(error, profile)));
    socket.once('close', onClose);
    let staple: Buffer | null = null;
    socket.once('OCSPResponse', (answer: Buffer | null) => (staple = answer ?? null));
    socket.once('secureConnect', () => {
      run.mark('tlsUs', startedAt);
      socket.off('close', onClose);
      try {
        const issued = verifyPeer(run, socket, host, profile);
        if (issued !== null) run.handshakes.push({ issued, staple });
        done(socket);
      } catch (error) {
        fail(error);
      }
    });
  });
}

/** Records the TLS details, and throws if the certificate is unacceptable. Returns it if it verified. */
function verifyPeer(run: Run, socket: TLSSocket, host: string, profile: TlsProfile): Issued | null {
  const { answer, seen } = run;
  answer.tlsVersion = seen.tlsVersion = socket.getProtocol();
  answer.tlsCipher = seen.tlsCipher = socket.getCipher().name;
  answer.keyExchange = readKeyExchange(socket);
  const peer = peerOf(socket, profile);
  seen.certificates = [...(peer?.observed ?? [])];
  answer.certificateExpiresAtMs = peer?.expiresAtMs ?? null;
  answer.expiring = withExpiring(answer.expiring, peer, { address: run.context.pins?.find(host) });
  answer.expiring = withExpiring(answer.expiring, ownCertificateOf(profile), { isClient: true });
  const name = certificateName(profile.serverName ?? host);
  const failure = certificateFailure(socket, peer, profile.acceptsAnyName === true ? null : name);
  seen.tlsVerified = failure === null;
  if (profile.verify && failure !== null) throw new RefusedCertificate(failure, socket);
  return failure === null ? (peer?.issued ?? null) : null;
}
