// Finds the holes in a page's charts. They are drawn on canvases, so the answers behind them are judged instead.

/**
 * The times at which a line of this history would break: nothing was measured, or a region has no response time.
 * The last bucket has only begun.
 * @param {import('@trustmonitor/protocol').History} history
 */
export function listHoles({ step, buckets }) {
  const isWhole = ({ quorum, regions }) => {
    const checked = Object.values(regions).filter(Boolean);
    // Only the chart of a day joins the checks on both sides of a bucket.
    if (checked.length === 0) return step === '15m' && quorum?.measuredMs > 0;
    return checked.every(({ latency }) => latency);
  };
  // The console takes the latest minutes from their rounds.
  const end =
    step === '1m'
      ? buckets.findLastIndex(({ regions }) => Object.values(regions).some(Boolean))
      : -1;
  return buckets
    .slice(0, end)
    .filter((bucket) => !isWhole(bucket))
    .map(({ at }) => at);
}

/**
 * The same for the period of a monitor's page, whose lines join the checks on both sides of a bucket.
 * @param {import('@trustmonitor/protocol').MonitorPeriod} period
 */
export const listPeriodHoles = ({ buckets, latency }) =>
  buckets
    .slice(0, -1)
    .filter(({ availability }) => latency === null || availability.measuredMs === 0)
    .map(({ at }) => at);

/** Returns a function that stops watching `page`, and throws if a history that it was sent has a hole. */
export function watchCharts(page) {
  const answers = [];
  const note = (response) => {
    if (!/\/v1\/monitors\/[^/]+\/(?:history|period)\?/.test(response.url())) return;
    answers.push(
      response.json().then(
        (history) => [response.url(), history],
        () => null,
      ),
    );
  };
  page.on('response', note);
  return async (leastCharts) => {
    page.off('response', note);
    const histories = (await Promise.all(answers)).filter(Boolean);
    if (histories.length < leastCharts)
      throw new Error(`${page.url()} has ${histories.length} charts, not ${leastCharts}`);
    for (const [url, history] of histories) {
      const holes = url.includes('/period?') ? listPeriodHoles(history) : listHoles(history);
      if (holes.length > 0) throw new Error(`the chart of ${url} has holes at ${holes.join(', ')}`);
    }
  };
}
