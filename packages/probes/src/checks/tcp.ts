/** `tcp`: a connection, and optionally a scripted conversation. */
import type { TcpCheck } from '@trustmonitor/protocol';
import { matches } from '../engines.ts';
import { attempt } from '../attempt.ts';
import { connectTo } from '../net/connect.ts';
import { Conversation, parseHex } from '../net/conversation.ts';
import { tlsProfile } from '../net/tls-profile.ts';
import type { Probe } from '../probe.ts';
import { reveal } from '../reveal.ts';
import { leaveIfMysql } from '../services/mysql/handshake.ts';

export const probeTcp: Probe<TcpCheck> = (check, context) =>
  attempt(check, context, async (run) => {
    const { host, port, tcp } = check;
    const endpoint = { host, port, ipFamily: tcp.ipFamily };
    const profile = tcp.tls && tlsProfile(tcp.tls, run.secrets);
    const socket = await connectTo(run, endpoint, tcp.implicitTls ? profile : null);
    const conversation = new Conversation(run, endpoint, socket);
    for (const step of tcp.script) {
      if ('send' in step) {
        conversation.send(reveal(step.send, run.secrets));
      } else if ('expect' in step) {
        await conversation.expect(`/${step.expect}/`, (text) => matches(step.expect, text) || null);
      } else if ('sendHex' in step) {
        conversation.send(parseHex(step.sendHex));
      } else if ('expectHex' in step) {
        await conversation.expectBytes(parseHex(step.expectHex));
      } else if (profile !== null) {
        await conversation.startTls(profile);
      }
    }
    conversation.end();
    const hasSent =
      tcp.implicitTls || tcp.script.some((step) => !('expect' in step || 'expectHex' in step));
    if (!hasSent) await leaveIfMysql(run, socket, port, conversation.content);
  });
