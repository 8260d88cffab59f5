/** A chart with buttons that save it as PNG and its data as CSV. */
import { useRef, type ReactNode } from 'react';
import { loadPart } from '../api/part.ts';
import { DATE_TIME } from '../model/words.ts';
import { ActionButton } from './act.tsx';
import { Icon } from './icon.tsx';

interface DownloadableProps {
  /** The image's heading and the base of the file names. */
  readonly title: string;
  readonly csv: () => string;
  readonly children: ReactNode;
}

export function Downloadable({ title, csv, children }: DownloadableProps) {
  const chart = useRef<HTMLDivElement>(null);
  const name = title.replaceAll(/[^\p{L}\p{N}]+/gu, '-');
  const saveImage = async (): Promise<void> => {
    const { imageOf } = await loadPart(() => import('./chart-image.ts'));
    if (chart.current !== null)
      save(await imageOf(chart.current, `${title} · saved ${DATE_TIME.format()}`), `${name}.png`);
  };
  return (
    <div>
      <div ref={chart}>{children}</div>
      <div className="chart-downloads" role="group" aria-label={`Download ${title}`}>
        <ActionButton className="quiet" work={saveImage}>
          <Icon name="download" /> PNG
        </ActionButton>
        <button
          type="button"
          className="quiet"
          onClick={() => save(new Blob([csv()], { type: 'text/csv' }), `${name}.csv`)}
        >
          <Icon name="download" /> CSV
        </button>
      </div>
    </div>
  );
}

export function save(content: Blob, name: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(content);
  link.download = name;
  link.click();
  // Some browsers read it only after they have asked where to save it.
  window.setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
