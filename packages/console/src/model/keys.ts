interface Target {
  readonly isContentEditable?: boolean;
  matches?(selector: string): boolean;
}

/** Whether a key goes to a text field. `event.target` would hide a field in a shadow root. */
export function isTyping(event: { composedPath(): readonly object[] }): boolean {
  const target: Target = event.composedPath()[0] ?? {};
  const fields = 'input:not([type="checkbox"]), textarea, select';
  return target.isContentEditable === true || target.matches?.(fields) === true;
}
