/** A checkbox for many monitors at once. */

interface SelectAllProps {
  readonly label: string;
  readonly total: number;
  /** How many of them are selected. */
  readonly count: number;
  readonly onPick: (isOn: boolean) => void;
}

export function SelectAll({ label, total, count, onPick }: SelectAllProps) {
  return (
    <input
      type="checkbox"
      aria-label={label}
      title={label}
      checked={count >= total}
      ref={(input) => {
        if (input !== null) input.indeterminate = count > 0 && count < total;
      }}
      onChange={({ target }) => onPick(target.checked)}
    />
  );
}
