/**
 * What a JSON answer says is wrong: by the forms that health endpoints have.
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
  readonly says: string;
}

const MAX_FOUND = 8;
const MAX_NODES = 2_000;
const MAX_DEPTH = 8;

/** Keys that hold components, or say how one is. */
const HOLDERS: ReadonlySet<string> = new Set([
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
  const look = (value: unknown, path: readonly string[], isWrong: boolean): void => {
    nodes += 1;
    if (found.length >= MAX_FOUND || nodes > MAX_NODES || path.length > MAX_DEPTH) return;
    if (Array.isArray(value)) {
      for (const one of value.slice(0, 20)) look(one, path, isWrong);
    } else if (typeof value === 'object' && value !== null) {
      const entries = Object.entries(value);
      const isBad = entries.some(([key, one]) => isHolder(key) && saysBad(key, one));
      for (const [key, one] of entries) {
        // Another part of the whole may well be fine.
        const isSame = typeof one !== 'object' || isHolder(key) || ERROR_KEYS.test(key);
        look(one, [...path, key], isSame && (isBad || isWrong));
      }
    } else {
      const key = path.at(-1) ?? '';
      const isComplaint =
        isWrong && ERROR_KEYS.test(key) && typeof value === 'string' && value.trim() !== '';
      if (isComplaint || saysBad(key, value))
        found.push({ name: nameOf(path), says: String(value) });
    }
  };
  look(json, [], true);
  return mostSpecific(found);
}

const isHolder = (key: string): boolean => HOLDERS.has(key.toLowerCase());

function saysBad(key: string, value: unknown): boolean {
  if (value === false) return HEALTH_KEYS.test(key);
  return typeof value === 'string' && !ERROR_KEYS.test(key) && BAD.test(value.trim());
}

/** `components.db.status` is `db`; what has no other name keeps its last. */
function nameOf(path: readonly string[]): string {
  const own = path.filter((key) => !isHolder(key));
  return (own.length === 0 ? path.slice(-1) : own).join('.').replaceAll(': ', ':');
}

/** A failing component is more informative than the overall status. */
function mostSpecific(found: readonly Complaint[]): Complaint[] {
  const isGeneral = ({ name }: Complaint): boolean => isHolder(name);
  const parts = found.filter((one) => !isGeneral(one));
  return parts.length === 0 ? [...found] : parts;
}
