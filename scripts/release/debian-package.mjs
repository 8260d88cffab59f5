// Builds a reproducible .deb, with the units and scripts of `deploy/`.
import { execFile } from 'node:child_process';
import { mkdir, readFile, rename, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { toDebianVersion } from './names.mjs';
import { ROOT } from '../steps.mjs';

const run = promisify(execFile);

/** Uses up `folder`, which has what an archive has. Returns the path of the package in `output`. */
export async function packDebian(folder, output, { version, architecture, epoch }) {
  const root = `${folder}-deb`;
  const place = async (source, target, edit = (text) => text, mode = 0o644) => {
    await mkdir(dirname(join(root, target)), { recursive: true });
    await writeFile(
      join(root, target),
      edit(await readFile(join(ROOT, 'deploy', source), 'utf8')),
      { mode },
    );
  };
  await place('debian/control', 'DEBIAN/control', (text) =>
    text.replace('@VERSION@', toDebianVersion(version)).replace('@ARCHITECTURE@', architecture),
  );
  for (const script of ['postinst', 'prerm'])
    await place(`debian/${script}`, `DEBIAN/${script}`, undefined, 0o755);
  await place('debian/sysusers.conf', 'usr/lib/sysusers.d/trustmonitor.conf');
  const banHelper = 'trustmonitor-ban-helper.service';
  await place(`systemd/${banHelper}`, `usr/lib/systemd/system/${banHelper}`);
  for (const role of ['coordinator', 'agent']) {
    const unit = `trustmonitor-${role}.service`;
    await place(`systemd/${unit}`, `usr/lib/systemd/system/${unit}`, (text) =>
      text.replace(
        '/usr/bin/node /opt/trustmonitor/current',
        '/usr/lib/trustmonitor/node /usr/lib/trustmonitor',
      ),
    );
    await place(`systemd/${role}.env`, `usr/share/trustmonitor/${role}.env`);
  }
  await rename(folder, join(root, 'usr/lib/trustmonitor'));
  for (const name of ['usr/bin', 'etc/trustmonitor'])
    await mkdir(join(root, name), { recursive: true });
  for (const command of ['trustmonitor', 'tm'])
    await symlink('../lib/trustmonitor/trustmonitor', join(root, 'usr/bin', command));
  // Normalise permissions and times for reproducibility.
  await run('chmod', ['-R', 'u+w,go=u-w', root]);
  await run('find', [root, '-exec', 'touch', '--no-dereference', `--date=@${epoch}`, '{}', '+']);
  // With the dash of a preview: GitHub would rename a file with a tilde, which SHA256SUMS names.
  const file = join(output, `trustmonitor_${version}_${architecture}.deb`);
  await run('dpkg-deb', ['--root-owner-group', '-Zgzip', '--build', root, file], {
    env: { ...process.env, SOURCE_DATE_EPOCH: epoch },
  });
  return file;
}
