export { expireCaptures, takeCaptures } from './intake.ts';
export { loadPicture } from './signed.ts';
