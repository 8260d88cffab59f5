import { Link } from '../navigation.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';

export function DeclareButton() {
  const [mayWrite, mayRead] = [useMay('incidents:write'), useMay('pages:read')];
  return mayWrite && mayRead ? (
    <Link to={paths.declare} className="button">
      Declare incident
    </Link>
  ) : null;
}
