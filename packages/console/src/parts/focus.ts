/** Moves the focus into forms and keeps it in its place, so that what is typed next is not lost. */

const FIELDS = ':is(input, select, textarea):not(:disabled, [type="checkbox"], [type="radio"])';
/** A form may have to load its code or its data first. */
const PATIENCE_MS = 5_000;
/** A busy server may take this long to answer, and the page to show it. */
const ACTION_PATIENCE_MS = 60_000;
const PLACES = 'article, li, tr, section, header, main';

const visible = (selector: string, within: ParentNode = document): HTMLElement[] =>
  [...within.querySelectorAll<HTMLElement>(selector)].filter((one) => one.checkVisibility());

/** Tries `act` after each change of the page, until it succeeds or the user does something else. */
function whenShown(act: () => boolean, patienceMs = PATIENCE_MS): void {
  const over = new AbortController();
  const observer = new MutationObserver(() => {
    if (act()) over.abort();
  });
  observer.observe(document.body, { childList: true, subtree: true, attributes: true });
  over.signal.addEventListener('abort', () => observer.disconnect());
  for (const type of ['keydown', 'pointerdown', 'input'])
    document.addEventListener(type, () => over.abort(), { capture: true, signal: over.signal });
  window.setTimeout(() => over.abort(), patienceMs);
}

/** Unless the form has chosen a field itself. */
function focusFirstField(form: HTMLElement | null | undefined): boolean {
  if (!form) return false;
  const [first] = visible(FIELDS, form);
  if (form.querySelector(`${FIELDS}:focus`) === null) first?.focus();
  return first !== undefined;
}

/** Listens to all clicks: a form that a button opens takes the focus. */
export function focusOpenedForm({ target }: MouseEvent): void {
  if (!(target instanceof Element) || !target.closest('main button[type="button"]')) return;
  const [before, path] = [visible('main form'), window.location.pathname];
  whenShown(
    () =>
      window.location.pathname !== path ||
      focusFirstField(visible('main form').find((form) => !before.includes(form))),
  );
}

/**
 * Listens to all clicks. A button that is disabled or removed by its own action drops the focus to the body. It then
 * returns to the button, or to the nearest row or section that is left: on another button, a second Enter would act.
 */
export function keepFocus({ detail: pointerClicks }: MouseEvent): void {
  const held = document.activeElement;
  if (pointerClicks > 0 || !(held instanceof HTMLElement) || !held.closest('main')) return;
  const places: HTMLElement[] = [];
  for (let one = held.parentElement; one !== null; one = one.parentElement)
    if (one.matches(PLACES)) places.push(one);
  whenShown(() => {
    if (document.activeElement !== document.body) return false;
    const next = [held, ...places].find((one) => one.isConnected);
    if (next !== held && next?.hasAttribute('tabindex') === false) next.tabIndex = -1;
    next?.focus({ preventScroll: true });
    return next === undefined;
  }, ACTION_PATIENCE_MS);
}

/** Goes to the field that the server has refused, or else shows the message, which a long form may have off screen. */
export function focusFault(form: Element): void {
  let shown: HTMLElement | undefined;
  whenShown(() => {
    const message = visible('[role="alert"]', form).at(-1);
    if (message !== shown) message?.scrollIntoView({ block: 'nearest' });
    shown = message;
    const [field] = visible('[aria-invalid="true"]', form);
    field?.focus();
    return field !== undefined;
  });
}

/** On the page that is about to be shown: opens the form of this button, or enters the one that it submits. */
export function startTask(label: string): void {
  whenShown(() => {
    const button = visible('main button').find((one) => one.textContent.trim() === label);
    if (!(button instanceof HTMLButtonElement)) return false;
    if (button.type === 'submit') return focusFirstField(button.form);
    button.click();
    return true;
  });
}
