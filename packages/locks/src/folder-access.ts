/** Advice for a data folder that the system refuses. Undefined if `cause` has another reason. */
export function adviseOnAccess(cause: unknown): string | undefined {
  const code = (cause as NodeJS.ErrnoException | undefined)?.code;
  if (code === 'EROFS') return 'the file system is read-only: mount a writable volume there';
  const user = process.getuid?.();
  if (user === undefined || (code !== 'EACCES' && code !== 'EPERM')) return undefined;
  return `give the folder to user ${user}: \`sudo chown -R ${user} FOLDER\` (for a container, the mounted folder on the host)`;
}
