/** Regions and their live state, on a map and as a list. */
import type { RegionResource } from '@trustmonitor/protocol';
import { useRef, useState, type CSSProperties } from 'react';
import { useRegionVotes } from '../api/region-votes.ts';
import { spread, stateOfRegion, type Point, type RegionState } from '../model/region-votes.ts';
import { roughly } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Mark, type Tone } from '../parts/mark.tsx';
import { useWidth } from '../parts/width.ts';
import { HEIGHT, WIDTH, WorldMap, pointOf } from './world-map.tsx';
import { paths } from '../routes.ts';
import { toneOf } from './region-tone.ts';
import { useNow } from '../model/now.ts';
import { regionWords } from '../model/region-name.ts';

const MARK_PX = 18;

export interface MapProps {
  readonly regions: readonly RegionResource[];
  /** Ids of the monitors that are listed; null for all. */
  readonly monitors: ReadonlySet<string> | null;
}

interface Shown extends Omit<RegionState, 'tone'> {
  readonly tone: Tone;
  readonly region: RegionResource;
}

export function OverviewMap({ regions, monitors }: MapProps) {
  const votes = useRegionVotes();
  const [hovered, setHovered] = useState<string | null>(null);
  const shown = regions.map((region): Shown => {
    const state = stateOfRegion(votes, region.region, monitors);
    return { ...state, region, tone: toneOf(region, state.tone) };
  });
  const placed = shown.filter(({ region }) => region.location !== null);
  const unplaced = shown.filter(({ region }) => region.location === null);
  return (
    <section className="map-card" aria-label="Regions">
      <RegionMarks placed={placed} hovered={hovered} />
      <div className="map-list">
        <RegionList shown={placed} onPoint={setHovered} />
        {unplaced.length > 0 && (
          <>
            <h2>Not on the map</h2>
            <RegionList shown={unplaced} onPoint={setHovered} />
            <p className="muted">
              Location unknown. <Link to={paths.regions}>Set location</Link>
            </p>
          </>
        )}
      </div>
    </section>
  );
}

interface MarksProps {
  readonly placed: readonly Pick<Shown, 'region' | 'tone' | 'lastMs'>[];
  readonly hovered: string | null;
}

export function RegionMarks({ placed, hovered }: MarksProps) {
  const frame = useRef<HTMLDivElement>(null);
  const width = useWidth(frame);
  const scale = width / WIDTH;
  const projected = placed.map(({ region }) => pointOf(region.location ?? NOWHERE));
  const onScreen = projected.map(({ x, y }): Point => ({ x: x * scale, y: y * scale }));
  const points = spread(onScreen, MARK_PX);
  const label = `World map with ${placed.length} regions; the list beside it says the same.`;
  return (
    <div className="map" ref={frame}>
      <WorldMap label={label}>
        {projected.map(({ x, y }, i) => (
          <circle key={placed[i]?.region.region} cx={x} cy={y} r={2.5} className="spot" />
        ))}
      </WorldMap>
      {width > 0 &&
        placed.map(({ region, tone, lastMs }, i) => (
          <span
            key={region.region}
            className={`map-mark tone-${tone}${hovered === region.region ? ' pointed' : ''}`}
            data-map-region={region.region}
            style={placeOf(points[i] ?? { x: 0, y: 0 }, width)}
            title={`${regionWords(region)}: ${tone}`}
            aria-hidden="true"
          >
            {lastMs !== null && <i key={lastMs} className="pulse" />}
            <Mark tone={tone} label="" size={MARK_PX - 2} />
          </span>
        ))}
    </div>
  );
}

const NOWHERE = { latitude: 0, longitude: 0 };

/** In percent, so that markers stay in place during a resize. */
function placeOf({ x, y }: Point, width: number): CSSProperties {
  const height = (width * HEIGHT) / WIDTH;
  return { left: `${(x / width) * 100}%`, top: `${(y / height) * 100}%` };
}

interface ListProps {
  readonly shown: readonly Shown[];
  readonly onPoint: (region: string | null) => void;
}

function RegionList({ shown, onPoint }: ListProps) {
  const nowMs = useNow();
  return (
    <ul>
      {shown.map(({ region, tone, ...state }) => (
        <li
          key={region.region}
          data-region={region.region}
          className={`tone-${tone}`}
          onMouseEnter={() => onPoint(region.region)}
          onMouseLeave={() => onPoint(null)}
          onFocus={() => onPoint(region.region)}
          onBlur={() => onPoint(null)}
        >
          <Mark
            tone={tone}
            label={tone === 'pending' ? 'waiting for first check' : tone}
            size={14}
          />
          <Link to={paths.regions} className="grow">
            {region.region}
          </Link>
          <span className="muted">{wordsOf(region, state, nowMs)}</span>
        </li>
      ))}
    </ul>
  );
}

function wordsOf(
  { alive, quarantine, drain }: RegionResource,
  { up, voted, lastMs }: Omit<RegionState, 'tone'>,
  nowMs: number,
): string {
  if (drain !== null) return 'drained';
  if (quarantine !== null) return 'in quarantine';
  if (alive === 0) return 'no agent alive';
  if (lastMs === null) return 'waiting for first check';
  return `${up} of ${voted} up · ${roughly(nowMs - lastMs)} ago`;
}
