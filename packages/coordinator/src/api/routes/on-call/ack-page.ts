/** The page behind a link that acknowledges. It stands alone, so that it loads at once on a phone. */
import { createHash } from 'node:crypto';
import { escapeHtml } from '@trustmonitor/channels';
import { isWaiting, type AckLink, type LinkedAlert } from '../../../alerting/delivery/ack-link.ts';
import { isFlapping } from '../../../alerting/messages/kinds/flapping.ts';
import { withoutEscalation } from '../../../alerting/messages/message.ts';
import { isIncident } from '../../../alerting/messages/kinds/incident.ts';

const STYLE = `
:root { color-scheme: light dark; font: 17px/1.45 system-ui, sans-serif }
body { margin: 0; background: Canvas; color: CanvasText }
main { max-width: 30rem; margin: 0 auto; padding: 10vh 20px 32px; overflow-wrap: anywhere }
h1 { margin: 4px 0 16px; font-size: 1.75rem; line-height: 1.2 }
p { margin: 0 }
ul { margin: 0 0 20px; padding: 0; list-style: none }
li { margin-top: 10px; padding: 14px 16px; border: 1px solid #8886; border-left: 5px solid #d92d20; border-radius: 10px }
li.acknowledged { border-left-color: #d98a00 }
li.resolved { border-left-color: #12925a }
li p + p, form p { margin-top: 10px }
a { color: LinkText }
button { width: 100%; padding: 18px; border: 0; border-radius: 12px; background: #2451d6; color: #fff; font: inherit; font-weight: 600; cursor: pointer }
a.next { display: block; margin-top: 12px; padding: 12px; border: 1px solid #888; border-radius: 12px; font-weight: 600; text-align: center; text-decoration: none }
label { display: block }
input { box-sizing: border-box; width: 100%; margin: 8px 0 12px; padding: 14px; border: 1px solid #888; border-radius: 12px; font: inherit; font-size: 1.5rem; letter-spacing: 0.2em; text-align: center }
.soft { opacity: 0.8; font-size: 0.9rem }`;

/**
 * Saves the second tap, but only in a browser that is known as the recipient's, and only once the page
 * has the focus. A scanner has no cookie, and a preview no focus.
 */
const SCRIPT = `
async function go() {
  if (document.prerendering || document.hidden || !document.hasFocus()) return;
  removeEventListener('focus', go);
  const headers = { 'x-trustmonitor-console': '1' };
  const answer = await fetch(location.pathname + '/session', { method: 'POST', headers });
  if (answer.ok) location.replace(location.pathname);
}
addEventListener('focus', go);
go();`;

const hashOf = (text: string): string =>
  `'sha256-${createHash('sha256').update(text).digest('base64')}'`;

export const ACK_POLICY =
  `default-src 'none'; style-src ${hashOf(STYLE)}; script-src ${hashOf(SCRIPT)}; ` +
  "connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

/** What the form asks for. */
export type Asking = 'nothing' | 'number' | 'number again';

export function ackPage(link: AckLink | null, consoleUrl: string, asking: Asking): string {
  if (link === null) {
    const open = `<a href="${escapeHtml(consoleUrl)}/incidents">Open the incidents</a>`;
    return page(
      'This link is no longer valid',
      `<p>Nothing was acknowledged. ${open} instead.</p>`,
    );
  }
  const { alerts, person } = link;
  const list = `<ul>${alerts.map(item).join('')}</ul>`;
  if (!alerts.some(isWaiting)) {
    return page(alerts.every(({ isResolved }) => isResolved) ? 'Resolved' : 'Acknowledged', list);
  }
  const form = `<form method="post" action="?from=page">${field(link, asking)}<button>Acknowledge</button>
<p class="soft">As <bdi>${escapeHtml(person.name)}</bdi>. This stops reminders and escalation.</p></form>`;
  return page('Not acknowledged yet', `${list}${form}<script>${SCRIPT}</script>`);
}

/** A scanner may press every button, but it does not follow an instruction. */
function field({ number }: AckLink, asking: Asking): string {
  if (asking === 'nothing') return '';
  const again = asking === 'number again' ? 'That was another number. ' : '';
  return `<label for="number">${again}Type <b>${number}</b> to acknowledge. This browser will not ask again.</label>
<input id="number" name="number" inputmode="numeric" autocomplete="off" maxlength="3" required autofocus>`;
}

function item(alert: LinkedAlert): string {
  const { message, url, isResolved, acknowledgedBy: by } = alert;
  const state = isResolved ? 'Resolved. ' : by === null ? '' : `Acknowledged by ${by}. `;
  const tone = isResolved ? 'resolved' : by === null ? 'waiting' : 'acknowledged';
  const isOutage = isIncident(message) || isFlapping(message);
  const update =
    isOutage && !isWaiting(alert)
      ? `<a class="next" href="${escapeHtml(url)}?do=update">Post update</a>`
      : '';
  return `<li class="${tone}"><p dir="auto">${escapeHtml(withoutEscalation(message.summary))}</p>
<p class="soft">${escapeHtml(state)}<a href="${escapeHtml(url)}">Show details</a></p>${update}</li>`;
}

const page = (title: string, body: string): string => `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="robots" content="noindex"><title>${title} · TrustMonitor</title><style>${STYLE}</style></head>
<body><main><p class="soft">TrustMonitor</p><h1>${title}</h1>${body}</main></body></html>`;
