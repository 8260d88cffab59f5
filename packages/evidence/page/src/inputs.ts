/** The reader's files: chosen, dropped or pasted. */
import { MAX_ROOT_FILE_BYTES } from '@trustmonitor/evidence';
import { MAX_CONTAINER_BYTES, Unpacker, type Unpacked } from '@trustmonitor/evidence/files';
import { RootFile, TrustMonitorError, decodeText, parserOf } from '@trustmonitor/protocol';
import { find, type Mark } from './dom.ts';

const rootParser = parserOf(RootFile, 'input.malformed');

/** A dropped folder comes as an entry, and a chosen one as its files. */
type Chosen = File | FileSystemEntry;

/** Calls `take` with each valid root file, and with null for an invalid one. */
export function takeRoot(take: (root: RootFile | null) => void): void {
  const use = async (source: Blob | FileSystemEntry, from: string): Promise<void> => {
    try {
      const text = decodeText(await readStart(source, MAX_ROOT_FILE_BYTES));
      const root = rootParser.parseJson(text, 'the root file');
      const count = `${root.threshold} of ${root.keys.length} root keys`;
      showState('root-state', 'pass', `Network ${root.network}, ${count}, from ${from}`);
      take(root);
    } catch (error) {
      showState('root-state', 'fail', `Not a root file: ${reasonOf(error)}`);
      take(null);
    }
  };
  onFiles('root-panel', ['root-file'], (first) => void use(first, first.name));
  find('root-use', HTMLButtonElement).addEventListener('click', () => {
    void use(new Blob([find('root-text', HTMLTextAreaElement).value]), 'the text');
  });
}

/** Calls `take` with null at once, so that no earlier result stands beside the new files. */
export function takeEvidence(take: (given: Unpacked | null) => void): void {
  let latest: Unpacker | undefined;
  const use = async (all: readonly Chosen[]): Promise<void> => {
    const unpacker = new Unpacker();
    latest = unpacker;
    take(null);
    showState(
      'bundle-state',
      'skip',
      all.length > 3 ? `${all.length} files` : all.map(({ name }) => name).join(', '),
    );
    try {
      for (const one of all) await add(unpacker, one);
      if (latest === unpacker) take(unpacker);
    } catch (error) {
      if (latest === unpacker) showState('bundle-state', 'fail', `Not checked: ${reasonOf(error)}`);
    }
  };
  onFiles('bundle-panel', ['bundle-file', 'bundle-folder'], (...all) => void use(all));
}

async function add(unpacker: Unpacker, one: Chosen): Promise<void> {
  if (!(one instanceof File) && one.isDirectory) {
    const reader = (one as FileSystemDirectoryEntry).createReader();
    const next = () =>
      new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    for (let entries = await next(); entries.length > 0; entries = await next()) {
      for (const entry of entries) await add(unpacker, entry);
    }
    return;
  }
  const path = one instanceof File ? one.webkitRelativePath || one.name : one.fullPath.slice(1);
  if (path.includes('/') && !Unpacker.wants(path)) unpacker.skip(path);
  else unpacker.add(path, await readStart(one, MAX_CONTAINER_BYTES + 1));
}

async function readStart(source: Blob | FileSystemEntry, maxBytes: number): Promise<Uint8Array> {
  const blob =
    source instanceof Blob
      ? source
      : await new Promise<File>((resolve, reject) =>
          (source as FileSystemFileEntry).file(resolve, reject),
        );
  return new Uint8Array(await blob.slice(0, maxBytes).arrayBuffer());
}

function onFiles(
  panelId: string,
  inputIds: readonly string[],
  take: (first: Chosen, ...more: Chosen[]) => void,
): void {
  const start = ([first, ...more]: readonly Chosen[]): void => {
    if (first !== undefined) take(first, ...more);
  };
  for (const input of inputIds.map((id) => find(id, HTMLInputElement))) {
    input.addEventListener('change', () => {
      start([...(input.files ?? [])]);
      // Lets the reader choose the same file again.
      input.value = '';
    });
  }
  const panel = find(panelId, HTMLElement);
  for (const type of ['dragenter', 'dragover'] as const) {
    panel.addEventListener(type, (event) => {
      event.preventDefault();
      panel.classList.add('over');
    });
  }
  panel.addEventListener('dragleave', () => panel.classList.remove('over'));
  panel.addEventListener('drop', (event) => {
    event.preventDefault();
    panel.classList.remove('over');
    start([...(event.dataTransfer?.items ?? [])].flatMap(asChosen));
  });
}

function asChosen(item: DataTransferItem): Chosen[] {
  const entry = item.webkitGetAsEntry();
  const chosen = entry?.isDirectory === true ? entry : item.getAsFile();
  return chosen === null ? [] : [chosen];
}

function showState(id: string, mark: Mark, text: string): void {
  const state = find(id, HTMLElement);
  state.className = `state ${mark}`;
  state.textContent = text;
}

function reasonOf(error: unknown): string {
  return error instanceof TrustMonitorError
    ? error.message
    : 'the browser cannot read it. Choose it with the button instead';
}
