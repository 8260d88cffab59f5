/** The owner of what the console imports, or sets up for a client. No file stands behind it. */
export const IMPORT_OWNER = 'import';
