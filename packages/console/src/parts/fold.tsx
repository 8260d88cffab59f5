/** The fields of a form that most people never need. */
import { useState, type ReactNode } from 'react';

interface FoldedProps {
  readonly title: string;
  /** What is set inside, shown while it is closed. */
  readonly note?: string | false;
  /** The server has refused one of its fields, so it opens. */
  readonly hasFault?: boolean;
  readonly children: ReactNode;
}

export function Folded({ title, note = false, hasFault = false, children }: FoldedProps) {
  const [isOpen, setOpen] = useState(false);
  if (hasFault && !isOpen) setOpen(true);
  return (
    <details
      className="fold"
      open={isOpen}
      onToggle={({ currentTarget }) => setOpen(currentTarget.open)}
      onInvalid={({ currentTarget }) => (currentTarget.open = true)}
    >
      <summary>
        {title} {!isOpen && note && <span className="tag">{note}</span>}
      </summary>
      <div className="editor-form">{children}</div>
    </details>
  );
}
