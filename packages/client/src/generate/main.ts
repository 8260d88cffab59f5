/** `npm run clients -- URL FOLDER`. A server runs it with the file of its document, to pack its downloads. */
import { writeClients } from './write.ts';

const EXAMPLE = 'npm run clients -- http://127.0.0.1:7070 clients';
const [url, folder] = process.argv.slice(2);
try {
  if (url === undefined || folder === undefined) throw new Error('an argument is missing');
  await writeClients(url, folder);
  process.stdout.write(`Wrote ${folder}/typescript, ${folder}/python and ${folder}/go\n`);
} catch (error) {
  const why = error instanceof Error ? error.message : String(error);
  process.stderr.write(
    `Cannot generate clients: ${why}.\nName a running server and a folder: ${EXAMPLE}\n`,
  );
  process.exitCode = 1;
}
