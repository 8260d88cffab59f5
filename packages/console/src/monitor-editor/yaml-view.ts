/**
 * CodeMirror with the monitor schema. In a shadow root it uses constructed style sheets, which the
 * console's CSP allows, instead of style elements, which it forbids.
 */
import { autocompletion, closeBrackets, completionKeymap } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { EditorState } from '@codemirror/state';
import { EditorView, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { completeYaml } from './yaml-completion.ts';

export interface YamlOptions {
  readonly label: string;
  readonly text: string;
  readonly onValue: (text: string) => void;
}

export interface OpenYaml {
  /** Replaces the text if it differs. */
  show(text: string): void;
  close(): void;
}

/** CSS variables are inherited by a shadow root; rules are not. */
const LOOK = EditorView.theme({
  '&': { color: 'var(--text)', fontSize: '13px' },
  '&.cm-focused': { outline: 'none' },
  '.cm-content': { fontFamily: 'var(--mono)', caretColor: 'var(--text)', minHeight: '380px' },
  '.cm-cursor': { borderLeftColor: 'var(--text)' },
  '.cm-gutters': { color: 'var(--soft)', backgroundColor: 'transparent', border: 'none' },
  '&.cm-focused .cm-selectionBackground, .cm-selectionBackground, ::selection': {
    backgroundColor: 'var(--accent-wash) !important',
  },
  '.cm-tooltip': {
    color: 'var(--text)',
    backgroundColor: 'var(--raised)',
    border: '1px solid var(--line-strong)',
    borderRadius: '8px',
    overflow: 'hidden',
  },
  '.cm-tooltip-autocomplete ul li[aria-selected]': {
    color: 'var(--text)',
    backgroundColor: 'var(--accent-wash)',
  },
});

const COLOURS = HighlightStyle.define([
  { tag: [tags.propertyName, tags.definition(tags.propertyName)], color: 'var(--link)' },
  { tag: tags.string, color: 'var(--up-text)' },
  { tag: [tags.number, tags.bool, tags.null], color: 'var(--partial-text)' },
  { tag: tags.comment, color: 'var(--soft)' },
]);

export function openYaml(place: HTMLElement, { label, text, onValue }: YamlOptions): OpenYaml {
  const host = document.createElement('div');
  place.append(host);
  const root = host.attachShadow({ mode: 'open' });
  const view = new EditorView({
    root,
    parent: root,
    state: EditorState.create({
      doc: text,
      extensions: [
        lineNumbers(),
        history(),
        closeBrackets(),
        yaml(),
        syntaxHighlighting(COLOURS),
        autocompletion({ override: [completeYaml] }),
        // Tab moves to the next field, so the editor is no keyboard trap.
        keymap.of([...completionKeymap, ...defaultKeymap, ...historyKeymap]),
        EditorView.lineWrapping,
        EditorView.contentAttributes.of({ 'aria-label': label }),
        EditorView.updateListener.of(({ docChanged, state }) => {
          if (docChanged) onValue(state.doc.toString());
        }),
        LOOK,
      ],
    }),
  });
  return {
    show: (next) => {
      const now = view.state.doc.toString();
      if (next !== now) view.dispatch({ changes: { from: 0, to: now.length, insert: next } });
    },
    close: () => {
      view.destroy();
      host.remove();
    },
  };
}
