/** What a mail server's refusal says: about the recipient, about the mail, or about all mail of the login. */

/** A failure, in words that are safe to show. */
export interface Refusal {
  readonly message: string;
  /** The SMTP reply code; null if the server gave none. */
  readonly status: number | null;
  /** Set if this is the answer to one `RCPT TO`. */
  readonly recipient: string | null;
  /** What it answers, such as `MAIL FROM`, `DATA` or `AUTH PLAIN`. */
  readonly command?: string | undefined;
}

/** Bad mailbox, domain or syntax, moved, null MX, disabled (RFC 3463, RFC 7505). */
const GONE_STATUS = /^5\.(1\.(1|2|3|6|10)|2\.1)$/;
const GONE_WORDS =
  /no such (user|mailbox|recipient)|unknown (user|mailbox|recipient)|user unknown|unroute?able address|mailbox (unavailable|not found)|does not exist/i;
const SENDER_WORDS = /\bsender\b|\bauthenticat|\brelay(ing| access| not)/i;
const LIMIT_WORDS = /\brate\b|limit|quota|throttl|too (many|much|fast)|slow down|per (hour|day)/i;
/** The state of one address or mailbox (RFC 3463). Microsoft 365 reports the sender's quota as 5.2.0. */
const RECIPIENT_WORDS =
  /\b[45]\.(1\.\d+|2\.[1-9])\b|gr[ae]y.?list|mailbox (is )?(full|busy)|(mailbox|disk|storage) quota|over quota/i;
const SERVER_WORDS = /\b4\.[357]\.\d+\b|\blater\b/i;

/**
 * What a refusal says about its recipient: `gone` permanently, `busy` for now, or nothing (null). A
 * 5xx to `RCPT TO` is not enough: servers also report a refused sender or login and a quota there.
 */
export function blameRecipient({ recipient, status, message }: Refusal): 'gone' | 'busy' | null {
  if (recipient === null || status === null) return null;
  const words = message.replaceAll(recipient, '');
  if (SENDER_WORDS.test(words)) return null;
  if (status < 500) return 'busy';
  const enhanced = /\b5\d\d[ -]#?(5\.\d+\.\d+)\b/.exec(words)?.[1];
  if (enhanced === undefined ? GONE_WORDS.test(words) : GONE_STATUS.test(enhanced)) return 'gone';
  return status === 552 || enhanced === '5.2.2' ? 'busy' : null;
}

/**
 * - `gone`: the address does not exist.
 * - `refused`: the server does not take this mail, and may take the next.
 * - `later`: the server takes no mail at the moment, and the connection is still open.
 * - `unusable`: no mail can be sent, because of the connection, the login, the sender or a quota.
 */
export type MailFault = 'gone' | 'refused' | 'later' | 'unusable';

export function classifyRefusal(refusal: Refusal): MailFault {
  const { recipient, status, message, command = '' } = refusal;
  if (blameRecipient(refusal) === 'gone') return 'gone';
  const isOfMail = recipient !== null || /^(MAIL FROM|RCPT TO|DATA|API)$/.test(command);
  if (!isOfMail || status === 421) return 'unusable';
  // Nodemailer itself refuses an address or a size that the server cannot take.
  if (status === null) return 'refused';
  const words = recipient === null ? message : message.replaceAll(recipient, '');
  const ofServer = status < 500 ? 'later' : 'unusable';
  if (/\b5\.3\.4\b|message (size|too)|too (large|big)/i.test(words)) return 'refused';
  if (command === 'MAIL FROM' || SENDER_WORDS.test(words)) return ofServer;
  if (RECIPIENT_WORDS.test(words)) return 'refused';
  if (LIMIT_WORDS.test(words)) return ofServer;
  return status < 500 && (recipient === null || SERVER_WORDS.test(words)) ? 'later' : 'refused';
}

export type LimitPeriod = 'minute' | 'hour' | 'day';

/** The first that fits counts. A quota without a period is taken for a day's, which holds back the most. */
const PERIOD_WORDS: readonly (readonly [LimitPeriod, RegExp])[] = [
  ['day', /daily|\bday\b|24.hour|month|\b5\.4\.5\b/i],
  ['hour', /hourly|(per|an|this|last) hour/i],
  ['minute', /\brate|too (much|fast|many (messages|e?mails))|slow down|per (minute|second)/i],
  ['day', /quota|(sending|submission|relay) limit/i],
];

/** The period of the login's limit that a refusal names; null if it is about anything else. */
export function findLimitPeriod(refusal: Refusal): LimitPeriod | null {
  const { recipient, status, message } = refusal;
  const words = recipient === null ? message : message.replaceAll(recipient, '');
  const fault = classifyRefusal(refusal);
  if (status === null || fault === 'gone' || fault === 'refused') return null;
  if (!LIMIT_WORDS.test(words) || /session|connection|login|authenticat/i.test(words)) return null;
  return PERIOD_WORDS.find(([, pattern]) => pattern.test(words))?.[0] ?? null;
}
