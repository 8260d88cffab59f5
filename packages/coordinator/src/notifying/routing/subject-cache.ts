/** Keeps the settings of a storm's monitors from one turn to the next. Reading thousands costs more than routing them. */
import type { Subject } from '@trustmonitor/alerting';
import type { Queryable } from '../../platform/store/database.ts';
import { MAX_REMEMBERED_ROWS, readVersion, REMEMBER_MS } from '../../platform/store/has-rows.ts';
import { selectMonitorSubjects } from './subjects-table.ts';

const isRead = (table: string): boolean => table === 'monitor' || table === 'monitor_revision';

export class SubjectCache {
  #stamp = '';
  /** Null for an id that no monitor has. */
  #byId = new Map<string, Subject | null>();
  #composites: [string, Subject][] = [];

  /** Like `selectMonitorSubjects`. Not for a transaction that has changed a monitor. */
  readonly read = async (db: Queryable, ids: readonly string[]): Promise<Map<string, Subject>> => {
    const isStorm = ids.length > MAX_REMEMBERED_ROWS;
    // The version is read before the rows, so a change between them only causes one more read.
    const stamp = isStorm
      ? `${await readVersion(db, isRead)} ${Math.floor(performance.now() / REMEMBER_MS)}`
      : '';
    if (stamp !== this.#stamp)
      [this.#stamp, this.#byId] = [stamp, new Map<string, Subject | null>()];
    if (!isStorm) return selectMonitorSubjects(db, ids);

    const missing = ids.filter((id) => !this.#byId.has(id));
    if (missing.length > 0) {
      const found = await selectMonitorSubjects(db, missing);
      for (const id of missing) this.#byId.set(id, found.get(id) ?? null);
      this.#composites = [...found].filter(([, { rule, life }]) => rule && life !== 'deleted');
    }
    const subjects = new Map(this.#composites);
    for (const id of ids) {
      const subject = this.#byId.get(id);
      if (subject) subjects.set(id, subject);
    }
    return subjects;
  };
}
