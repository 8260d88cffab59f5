/** An uptime report: the figures of its document, with the PDF, the signed file and the root file attached. */
import type { Letter } from '@trustmonitor/channels';
import type { RootFile } from '@trustmonitor/protocol';
import { fact } from '../story-facts.ts';

interface Report {
  readonly title: string;
  readonly rows: readonly (readonly [label: string, text: string, ...unknown[]])[];
  readonly root: RootFile;
  readonly evidence: { readonly name: string; readonly bytes: Uint8Array };
  /** Several signed files travel only inside the PDF. */
  readonly several?: { readonly name: string };
}

const DETAILS = 'The attached PDF lists the incidents, and says how to verify the report.';
const ROOT =
  'Compare the fingerprint of root.json with one from another source, such as your contract.';

export function writeReport({ title, rows, root, evidence, several }: Report, pdf: Buffer): Letter {
  return {
    title,
    sections: [
      { title: 'Summary', facts: rows.map(([label, text]) => fact(label, text)) },
      { title: 'Attachments', facts: [fact('Details', DETAILS), fact('Root file', ROOT)] },
    ],
    files: [
      { filename: `${(several ?? evidence).name}.pdf`, content: pdf },
      ...(several
        ? []
        : [{ filename: `${evidence.name}.json`, content: Buffer.from(evidence.bytes) }]),
      { filename: 'root.json', content: Buffer.from(JSON.stringify(root)) },
    ],
  };
}
