// A disk for one system, so that its writes can be told from those of the systems beside it. The `write_bytes` of a
// process will not do: it counts a whole folio of up to 2 MB for each small write.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';

const SECTOR_BYTES = 512;
const run = (file, ...args) => execFileSync(file, args, { stdio: 'pipe' }).toString().trim();

/** Creates `folder`. Returns a function that flushes it and gives the bytes written so far, or NaN without a disk. */
export function mountDisk(folder, atEnd) {
  mkdirSync(folder);
  try {
    // It has a journal, as users' disks do. Lazy initialisation would write during the window.
    const features = ['-E', 'lazy_itable_init=0,lazy_journal_init=0'];
    run('mkfs.ext4', '-q', ...features, `${folder}.img`, '8G');
    run('mount', '-o', 'loop', `${folder}.img`, folder);
  } catch (error) {
    console.error(`Writes are not measured: that needs root and a loop device. ${error.message}`);
    return () => NaN;
  }
  atEnd(() => run('umount', '--lazy', folder));
  const device = run('mountpoint', '--fs-devno', folder);
  return () => {
    run('sync', '--file-system', folder);
    const fields = readFileSync(`/sys/dev/block/${device}/stat`, 'utf8').trim().split(/\s+/);
    return Number(fields[6]) * SECTOR_BYTES;
  };
}
