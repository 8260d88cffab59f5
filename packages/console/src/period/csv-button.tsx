/** Saves a whole list as a CSV file. */
import { CSV_MEDIA_TYPE, formatCsvTable, type CsvColumns } from '@trustmonitor/protocol';
import { ActionButton } from '../parts/act.tsx';
import { Icon } from '../parts/icon.tsx';
import { save } from '../parts/downloadable.tsx';

interface CsvProps<Row> {
  /** The file's name, without `.csv`. */
  readonly name: string;
  readonly columns: CsvColumns<Row>;
  /** All rows, also those that the page has not loaded. */
  readonly read: () => Promise<readonly Row[]>;
}

export function CsvButton<Row>({ name, columns, read }: CsvProps<Row>) {
  const download = async (): Promise<void> => {
    const text = formatCsvTable(columns, await read());
    save(new Blob([text], { type: CSV_MEDIA_TYPE }), `${name}.csv`);
  };
  return (
    <ActionButton work={download}>
      <Icon name="download" />{' '}
      <span>
        <span className="wide-only">Export </span>CSV
      </span>
    </ActionButton>
  );
}
