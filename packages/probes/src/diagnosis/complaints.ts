/**
 * Finds the problems reported in common health-check formats:
 *
 *     {"db": "timeout"}                                            plain
 *     {"components": {"db": {"status": "DOWN"}}}                   Spring Boot Actuator
 *     {"checks": {"db:ping": [{"status": "fail", "output": ""}]}}  draft-inadarei-api-health-check
 *     {"entries": {"db": {"status": "Unhealthy"}}}                 ASP.NET Core health checks
 *     {"title": "...", "detail": "..."}                            RFC 9457, problem details
 */

export interface Complaint {
  /** The component or field, such as `db`. Container keys are skipped. */
  readonly name: string;
  readonly message: string;
}

const MAX_FOUND = 8;
const MAX_NODES = 2_000;
const MAX_DEPTH = 8;

/** Keys that hold components or their status. */
const CONTAINER_KEYS: ReadonlySet<string> = new Set([
  ...['checks', 'components', 'dependencies', 'details', 'entries', 'health', 'info', 'results'],
  ...['services', 'state', 'status', 'subsystems', 'value', 'data'],
]);
/** Keys that hold an error description. */
const ERROR_KEYS =
  /^(?:error|errors|message|msg|detail|reason|description|output|title|exception|cause)$/i;
/** Keys that are true when healthy. */
const HEALTH_KEYS =
  /(?:^|[_.-])(?:ok|up|healthy|alive|ready|connected|available|reachable|success)$/i;
const BAD =
  /^(?:down|fail(?:ed|ing|ure)?|error|critical|unhealthy|unavailable|unreachable|disconnected|offline|out[ _]of[ _]service|not[ _](?:ok|ready|connected)|nok|ko|dead|broken|refused|timed?[ _-]?out|overloaded|full)\b/i;

export function complaintsIn(json: unknown): Complaint[] {
  const found: Complaint[] = [];
  let nodes = 0;
  const visit = (value: unknown, path: readonly string[], isFailing: boolean): void => {
    nodes += 1;
    if (found.length >= MAX_FOUND || nodes > MAX_NODES || path.length > MAX_DEPTH) return;
    if (Array.isArray(value)) {
      for (const one of value.slice(0, 20)) visit(one, path, isFailing);
    } else if (typeof value === 'object' && value !== null) {
      const entries = Object.entries(value);
      const isBad = entries.some(([key, one]) => isContainer(key) && isUnhealthy(key, one));
      for (const [key, one] of entries) {
        // A nested component may be healthy.
        const isSame = typeof one !== 'object' || isContainer(key) || ERROR_KEYS.test(key);
        visit(one, [...path, key], isSame && (isBad || isFailing));
      }
    } else {
      const key = path.at(-1) ?? '';
      const isComplaint =
        isFailing && ERROR_KEYS.test(key) && typeof value === 'string' && value.trim() !== '';
      if (isComplaint || isUnhealthy(key, value))
        found.push({ name: nameOf(path), message: String(value) });
    }
  };
  visit(json, [], true);
  return mostSpecific(found);
}

const isContainer = (key: string): boolean => CONTAINER_KEYS.has(key.toLowerCase());

function isUnhealthy(key: string, value: unknown): boolean {
  if (value === false) return HEALTH_KEYS.test(key);
  return typeof value === 'string' && !ERROR_KEYS.test(key) && BAD.test(value.trim());
}

/** `components.db.status` -> `db`. A path of container keys only keeps its last key. */
function nameOf(path: readonly string[]): string {
  const own = path.filter((key) => !isContainer(key));
  return (own.length === 0 ? path.slice(-1) : own).join('.').replaceAll(': ', ':');
}

/** A failing component is more informative than the overall status. */
function mostSpecific(found: readonly Complaint[]): Complaint[] {
  const isGeneral = ({ name }: Complaint): boolean => isContainer(name);
  const parts = found.filter((one) => !isGeneral(one));
  return parts.length === 0 ? [...found] : parts;
}
