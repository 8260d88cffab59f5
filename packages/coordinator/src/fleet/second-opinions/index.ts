/** Second opinions from borrowed places: Globalping, and function agents. */
export { BorrowedPlaces } from './places.ts';
export { SecondOpinions } from './second-opinions.ts';
