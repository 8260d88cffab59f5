/** An uptime report: the figures of its document, with the PDF and the signed file attached. */
import type { Letter } from '@trustmonitor/channels';
import { fact } from '../story-facts.ts';

interface Report {
  readonly title: string;
  readonly sections: readonly {
    readonly heading: string;
    readonly rows: readonly (readonly [label: string, text: string, ...unknown[]])[];
  }[];
  readonly evidence: { readonly name: string; readonly bytes: Uint8Array };
  /** Several signed files travel only inside the PDF. */
  readonly several?: { readonly name: string };
}

export function writeReport({ title, sections, evidence, several }: Report, pdf: Buffer): Letter {
  return {
    title,
    sections: sections.map(({ heading, rows }) => ({
      title: heading,
      facts: rows.map(([label, text]) => fact(label, text)),
    })),
    files: [
      { filename: `${(several ?? evidence).name}.pdf`, content: pdf },
      ...(several
        ? []
        : [{ filename: `${evidence.name}.json`, content: Buffer.from(evidence.bytes) }]),
    ],
  };
}
