/** An incident's captures. Only what has the digest that a counted vote signs is ever shown. */
import { hash } from 'node:crypto';
import {
  PAGE_LOG_FINDING,
  SCREENSHOT_FINDING,
  pageLogParser,
  signedDigest,
  type CaptureResource,
  type PageLog,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectResults } from '../../platform/store/rounds/index.ts';
import { selectCaptures } from './captures-table.ts';

export interface SignedCapture extends CaptureResource {
  /** The JPEG file. */
  readonly picture: Buffer | null;
}

const sha256 = (content: Buffer | string): string => hash('sha256', content);

/** By agent. An incident has the id of the round that confirmed it. */
export async function loadCaptures(db: Queryable, incident: Uuid7): Promise<SignedCapture[]> {
  const stored = await selectCaptures(db, incident);
  if (stored.length === 0) return [];
  const votes = (await selectResults(db, [incident])).filter(({ counted }) => counted);
  return votes.flatMap(({ result }) => {
    const own = stored.find(({ agent }) => agent === result.agent);
    if (own === undefined || result.outcome !== 'down') return [];
    const screenshot = own.screenshot && sha256(own.screenshot);
    const isSigned = screenshot === signedDigest(result, SCREENSHOT_FINDING);
    return {
      result,
      screenshot: isSigned ? screenshot : null,
      picture: isSigned ? own.screenshot : null,
      log: sha256(own.log) === signedDigest(result, PAGE_LOG_FINDING) ? readLog(own.log) : null,
    };
  });
}

/** The first region's screenshot, for a notification. */
export async function loadPicture(db: Queryable, incident: Uuid7): Promise<Buffer | undefined> {
  const captures = await loadCaptures(db, incident);
  return captures.flatMap(({ picture }) => picture ?? []).at(0);
}

function readLog(text: string): PageLog | null {
  try {
    return pageLogParser.parseJson(text);
  } catch {
    return null;
  }
}
