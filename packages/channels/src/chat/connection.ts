/** The connection on which a chat service reports clicks. It is outgoing, so the server needs no public address. */
import type { OutboundClient } from '@trustmonitor/outbound';
import type { OpenedChannel } from '@trustmonitor/protocol';

export type ChatChannel = OpenedChannel<'slackapp' | 'telegram'>;

export interface ChatUser {
  readonly service: 'slack' | 'telegram';
  /** Who vouches for `id`: the API's address, and in Slack the workspace. Another `apiUrl` cannot speak for it. */
  readonly issuer: string;
  readonly id: string;
  /** Chosen by the user, and so only for display. */
  readonly name: string;
}

export interface Click {
  /** The same if the service reports the click again. */
  readonly id: string;
  readonly user: ChatUser;
  /** That of its `Button`. */
  readonly value: string;
}

/** Only the user who clicked sees it. */
export interface ClickReply {
  readonly text: string;
  /** Where they link their account. */
  readonly url?: string;
}

export interface Listening {
  readonly client: OutboundClient;
  /** Closes the connection. */
  readonly signal: AbortSignal;
  /** The clicks that waited at the service have been taken, and others arrive from now on. `isShared`: another program gets some of them. */
  readonly onOpen: (state: { readonly isShared: boolean }) => void;
  /** Never rejects. Null for a click that has had its reply. */
  readonly onClick: (click: Click) => Promise<ClickReply | null>;
  /** Something failed, but the connection goes on. */
  readonly onWarning: (error: string) => void;
}

/** Why a connection has ended, or never began. */
export interface Disconnection {
  readonly error: string;
  readonly retryAfterSeconds: number | null;
}

/** Without the credentials that an address may have. */
export function nameIssuer(apiUrl: string): string {
  const { origin, pathname } = new URL(apiUrl);
  return origin + pathname.replace(/\/+$/, '');
}
