/** The reader of tables is loaded on demand, and without the other importers. */
export { readSubscribers, submitSubscribers, summariseColumns } from '@trustmonitor/import';
