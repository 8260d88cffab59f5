/** The words of a page, as far as they can be known without its scripts and style sheets. */
import { hasChildren, isTag, isText, type AnyNode, type Element } from 'domhandler';

const UNSHOWN = /^(?:head|title|script|style|noscript|noembed|noframes|iframe|datalist)$/;
/** The words of other elements run on, as in `<b>S</b>mith`. */
const APART =
  /^(?:address|article|aside|blockquote|br|button|caption|center|d[dlt]|details|dialog|div|fieldset|figcaption|figure|footer|form|h[1-6r]|header|legend|li|main|nav|[ou]l|option|p|pre|section|summary|t[dhr]|table|textarea)$/;

const isHidden = ({ name, attribs }: Element): boolean =>
  UNSHOWN.test(name) ||
  'hidden' in attribs ||
  (name === 'dialog' && !('open' in attribs)) ||
  /(?:^|;)\s*(?:display\s*:\s*none|visibility\s*:\s*hidden)/i.test(attribs['style'] ?? '');

const isInputButton = ({ name, attribs }: Element): boolean =>
  name === 'input' && /^(?:submit|button|reset)$/i.test(attribs['type'] ?? '');

export function readVisibleText(root: AnyNode): string {
  let text = '';
  // A page can be nested deeper than the call stack.
  const pending: (AnyNode | ' ')[] = [root];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (node === ' ') text += node;
    else if (isText(node)) text += node.data;
    else if (hasChildren(node) && !(isTag(node) && isHidden(node))) {
      if (isTag(node) && isInputButton(node)) text += ` ${node.attribs['value'] ?? ''} `;
      const gap = isTag(node) && APART.test(node.name) ? [' ' as const] : [];
      for (const next of [...gap, ...node.children.toReversed(), ...gap]) pending.push(next);
    }
  }
  return text;
}
