/** The page behind a link that acknowledges. It stands alone, so that it loads at once on a phone. */
import { hash } from 'node:crypto';
import { escapeHtml } from '@trustmonitor/channels';
import type { AckLink } from '../../../notifying/delivery/ack-link.ts';
import { isOpen, isWaiting, type Alert } from '../../../notifying/alerts/alert.ts';
import { isIncident } from '../../../messages/kinds/incident.ts';
import type { LocalTime } from '../../../messages/local-time.ts';
import { findStart, nameAcknowledger } from '../../../messages/story-facts.ts';
import { PAGE_LOOK } from '../../http/browser.ts';

const STYLE = `
${PAGE_LOOK}
:root { font: 17px/1.45 Inter, system-ui, sans-serif }
body { margin: 0; background: var(--ground); color: var(--text) }
main { max-width: 30rem; margin: 0 auto; padding: 10vh 20px 32px; overflow-wrap: anywhere }
h1 { margin: 4px 0 16px; font-size: 1.75rem; line-height: 1.2 }
p { margin: 0 }
ul { margin: 0 0 20px; padding: 0; list-style: none }
li { margin-top: 10px; padding: 14px 16px; border: 1px solid var(--line); border-left: 5px solid var(--down); border-radius: 10px; background: var(--surface) }
li.acknowledged { border-left-color: var(--partial) }
li.resolved { border-left-color: var(--up) }
li p + p, form p, section p { margin-top: 10px }
form + ul, section + ul { margin-top: 24px }
a { color: var(--accent) }
button { width: 100%; padding: 18px; border: 0; border-radius: 12px; background: var(--accent); color: var(--on-accent); font: inherit; font-weight: 600; cursor: pointer }
a.next { display: block; margin-top: 12px; padding: 12px; border: 1px solid var(--soft); border-radius: 12px; font-weight: 600; text-align: center; text-decoration: none }
label { display: block }
input { box-sizing: border-box; width: 100%; margin: 8px 0 12px; padding: 14px; border: 1px solid var(--soft); border-radius: 12px; background: var(--surface); color: inherit; font: inherit; font-size: 1.5rem; letter-spacing: 0.2em; text-align: center }
.soft { color: var(--soft); font-size: 0.9rem }`;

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

/** For a shared channel. The session's cookie comes with a request of the page, but not with a link from a chat. */
const SHARED_SCRIPT = `
document.querySelector('button').addEventListener('click', async () => {
  const headers = { 'x-trustmonitor-console': '1' };
  const answer = await fetch(location.pathname + '/session', { method: 'POST', headers }).catch(() => null);
  if (answer?.ok) location.replace(location.pathname);
  else document.getElementById('refused').hidden = false;
});`;

const MAX_LISTED = 20;

const hashOf = (text: string): string => `'sha256-${hash('sha256', text, 'base64')}'`;

export const ACK_POLICY =
  `default-src 'none'; style-src ${hashOf(STYLE)}; script-src ${hashOf(SCRIPT)} ${hashOf(SHARED_SCRIPT)}; ` +
  "connect-src 'self'; font-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

/** What the form asks for. */
export type Asking = 'nothing' | 'number' | 'number again';

export function ackPage(link: AckLink | null, consoleUrl: string, asking: Asking): string {
  if (link === null) {
    const open = `<a href="${escapeHtml(consoleUrl)}/alerts">Open the alerts</a>`;
    return page(
      'This link is no longer valid',
      `<p>Nothing was acknowledged. ${open} instead.</p>`,
    );
  }
  const { alerts, person, time } = link;
  const waiting = alerts.filter(isWaiting);
  const others = alerts.filter((one) => !isWaiting(one));
  const list = listAlerts([...waiting, ...others], consoleUrl, time);
  if (waiting.length === 0) {
    return page(alerts.some(isOpen) ? 'Acknowledged' : 'Resolved', list);
  }
  const label = waiting.length === 1 ? 'Acknowledge' : `Acknowledge all ${count(waiting.length)}`;
  // A long list would push the button off a phone's screen.
  const arrange = (action: string) => (alerts.length > 1 ? action + list : list + action);
  if (person === null) {
    const action = `<section><button>${label}</button>
<p id="refused" role="alert" hidden>Nothing was acknowledged. <a href="${escapeHtml(consoleUrl)}/" target="_blank">Sign in</a> with a role that may acknowledge, and try again.</p>
<p class="soft">In your name. This stops reminders and escalation.</p></section>`;
    return page('Not acknowledged yet', `${arrange(action)}<script>${SHARED_SCRIPT}</script>`);
  }
  const form = `<form method="post" action="?from=page">${field(link, asking)}<button>${label}</button>
<p class="soft">As <bdi>${escapeHtml(person.name)}</bdi>. This stops reminders and escalation.</p></form>`;
  return page('Not acknowledged yet', `${arrange(form)}<script>${SCRIPT}</script>`);
}

const count = (alerts: number): string => alerts.toLocaleString('en');

function listAlerts(alerts: readonly Alert[], consoleUrl: string, time: LocalTime): string {
  const items = alerts.slice(0, MAX_LISTED).map((alert) => item(alert, consoleUrl, time));
  const list = `<ul>${items.join('')}</ul>`;
  const rest = alerts.slice(MAX_LISTED);
  if (rest.length === 0) return list;
  return `${list}<p><a href="${escapeHtml(consoleUrl)}/alerts">Show the other ${count(rest.length)}</a></p>`;
}

/** A scanner may press every button, but it does not follow an instruction. */
function field({ number }: AckLink, asking: Asking): string {
  if (asking === 'nothing') return '';
  const again = asking === 'number again' ? 'That was another number. ' : '';
  return `<label for="number">${again}Type <b>${number}</b> to acknowledge. This browser will not ask again.</label>
<input id="number" name="number" inputmode="numeric" autocomplete="off" maxlength="3" required autofocus>`;
}

/** The reason and the start. The summary of a warning is its reason. */
function describeOutage({ message, resolvedAtMs }: Alert, time: LocalTime): string {
  if (!isIncident(message)) return '';
  const reason = escapeHtml(time.convert(message.reason));
  const start = `${resolvedAtMs === null ? 'Since' : 'Began at'} ${time.show(findStart(message))}.`;
  return `<p>${reason && `<b dir="auto">${reason}</b><br>`}${start}</p>`;
}

function item(alert: Alert, consoleUrl: string, time: LocalTime): string {
  const { id, message, ack } = alert;
  const [isResolved, by] = [!isOpen(alert), ack && nameAcknowledger(ack)];
  const hasIncident = isIncident(message) && alert.isUnrecorded !== true;
  const url = `${consoleUrl}/${hasIncident ? 'incidents' : 'alert'}/${id}`;
  const state = isResolved ? 'Resolved. ' : by === null ? '' : `Acknowledged by ${by}. `;
  const tone = isResolved ? 'resolved' : by === null ? 'waiting' : 'acknowledged';
  const update =
    hasIncident && !isWaiting(alert)
      ? `<a class="next" href="${escapeHtml(url)}?do=update">Post update</a>`
      : '';
  return `<li class="${tone}"><p dir="auto">${escapeHtml(time.convert(message.summary))}</p>${describeOutage(alert, time)}
<p class="soft">${escapeHtml(state)}<a href="${escapeHtml(url)}">Show details</a></p>${update}</li>`;
}

const page = (title: string, body: string): string => `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="robots" content="noindex"><title>${title} · TrustMonitor</title><style>${STYLE}</style></head>
<body><main><p class="soft">TrustMonitor</p><h1>${title}</h1>${body}</main></body></html>`;
