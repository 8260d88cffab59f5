/** Far larger than any hand-written file: catches a wrong path, such as a log's. */
export const MAX_SETTINGS_BYTES = 4 * 1024 * 1024;
export const TOO_LARGE = 'it is larger than 4 MiB: check that it is the right file';
