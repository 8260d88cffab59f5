/** A response parsed as browsers parse it. Import it lazily: most agents never need the parser. */
import { selectAll, selectOne } from 'css-select';
import type { AnyNode, Document, Element } from 'domhandler';
import { textContent } from 'domutils';
import { Parser } from 'parse5';
import { adapter, type Htmlparser2TreeAdapterMap } from 'parse5-htmlparser2-tree-adapter';
import { withinTime } from '../engines.ts';
import { readForm, type Form } from './form.ts';
import { readVisibleText } from './visible-text.ts';

/** Deep nesting takes quadratic time, in the parser and in selectors. */
const MAX_MS = 1_000;

interface Tree {
  readonly root: Document;
  /** The form that was open at each element's tag. In a table, it is not an ancestor. */
  readonly openForms: ReadonlyMap<Element, Element>;
}

export class Page {
  private readonly html: string;
  private readonly url: URL;
  private tree: Tree | undefined;

  constructor(html: string, url: URL) {
    this.html = html;
    this.url = url;
  }

  /** An attribute of the first match, or else its text. Null if there is none. */
  find(selector: string, attribute: string | undefined): string | null {
    return this.read(({ root }) => {
      const element = selectOne<AnyNode, Element>(selector, root);
      if (element === null) return null;
      return attribute === undefined
        ? textContent(element).trim()
        : (element.attribs[attribute] ?? null);
    });
  }

  /** `selector` finds a form or one of its buttons. Null if it finds neither. */
  form(selector: string): Form | null {
    return this.read(({ root, openForms }) => {
      const all = (query: string): Element[] => selectAll<AnyNode, Element>(query, root);
      return readForm({ url: this.url, all, openForms }, selector);
    });
  }

  private read<T>(use: (tree: Tree) => T): T {
    return withinTime('reading the page', () => use((this.tree ??= parse(this.html))), MAX_MS);
  }
}

export const wordsOf = (html: string): string =>
  withinTime('reading the page', () => readVisibleText(parse(html).root), MAX_MS);

function parse(html: string): Tree {
  const openForms = new Map<Element, Element>();
  const parser: Parser<Htmlparser2TreeAdapterMap> = new Parser({
    treeAdapter: {
      ...adapter,
      createElement(...tag) {
        const element = adapter.createElement(...tag);
        if (parser.formElement !== null) openForms.set(element, parser.formElement);
        return element;
      },
      // A template's content is not part of the page.
      setTemplateContent: () => undefined,
      getTemplateContent: () => adapter.createDocumentFragment(),
    },
  });
  parser.tokenizer.write(html, true);
  return { root: parser.document, openForms };
}

/** As in an attribute, where the `&copy=1` of a URL is not a character reference. */
export function decodeHtml(text: string): string {
  const { root } = parse(`<a title="${text.replaceAll('"', '&quot;')}">`);
  return selectOne<AnyNode, Element>('a', root)?.attribs['title'] ?? text;
}
