/** The fields of a form that most people never need. */
import { useState, type ReactNode } from 'react';

interface FoldedProps {
  readonly title: string;
  /** What is set inside, shown while it is closed. */
  readonly note?: string | false;
  /** The server has refused one of its fields, so it opens. */
  readonly hasFault?: boolean;
  /** How many things are inside. It opens when one is added from outside. */
  readonly count?: number | undefined;
  readonly children: ReactNode;
}

export function Folded({
  title,
  note = false,
  hasFault = false,
  count = 0,
  children,
}: FoldedProps) {
  const [isOpen, setOpen] = useState(false);
  if (hasFault && !isOpen) setOpen(true);
  const [counted, setCounted] = useState(count);
  if (count !== counted) {
    setCounted(count);
    if (count > counted) setOpen(true);
  }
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
