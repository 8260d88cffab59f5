/** Leads to the outages that maintenance with a past start does not exclude. */
import { linkPeriod, type Period } from '../model/period.ts';
import { Link } from '../navigation.tsx';
import { paths } from '../routes.ts';

export function CorrectOutages({ period }: { readonly period: Period }) {
  return (
    <>
      To leave one out, <Link to={linkPeriod(paths.incidents, period)}>open its incident</Link> and
      choose <b>Correct outage</b>.
    </>
  );
}
