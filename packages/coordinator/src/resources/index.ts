/** The sections of a monitors file, compared with what is stored. */
export { planResources, type Planning } from './sections.ts';
