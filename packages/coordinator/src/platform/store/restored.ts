/** What a restore leaves in `last_watched`, as the reason for the gap since its backup. */
export const RESTORED = 'the database was restored from a backup';
