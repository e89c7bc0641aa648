// The metrics of the region's leader, and how they have changed while the view was open.
import { useRead } from '../../frame/live.js';
import { useMemo, useRef } from '../../frame/preact.js';

const EVERY_MS = 5_000;
const SCRAPES_MAX = 61;

/** One response in Prometheus' text format. */
class Scrape {
  #series = new Map();

  constructor(text, atMs) {
    this.atMs = atMs;
    for (const [, name, labelText = '', value] of text.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)) {
      const labels = Object.fromEntries([...labelText.matchAll(/(\w+)="([^"]*)"/g)].map((found) => found.slice(1)));
      if (!this.#series.has(name)) this.#series.set(name, []);
      this.#series.get(name).push({ labels, value: Number(value) });
    }
  }

  /** The series of a metric that have these labels, as `{ labels, value }`. */
  all(name, labels = {}) {
    const hasLabels = (series) => Object.entries(labels).every(([label, value]) => series.labels[label] === value);
    return (this.#series.get(name) ?? []).filter(hasLabels);
  }

  /** Undefined for what the server has not measured. */
  value(name, labels) {
    return this.all(name, labels)[0]?.value;
  }
}

/** A read whose data are the scrapes of the current leader in its current term, oldest first. */
export function useLeaderScrapes() {
  const query = { format: 'prometheus', scope: 'process', server_id: 'leader' };
  const read = useRead('/v1/metrics', { query, everyMs: EVERY_MS, text: true });
  const kept = useRef([]);
  const data = useMemo(() => {
    if (read.data === undefined) return undefined;
    const scrape = new Scrape(read.data, read.readAtMs);
    const isComparable = (earlier) => earlier.value('steppe_raft_term') === scrape.value('steppe_raft_term');
    kept.current = [...kept.current.filter(isComparable), scrape].slice(-SCRAPES_MAX);
    return kept.current;
  }, [read.data]);
  return { ...read, data };
}

/**
 * `{ count, mean, percentile(fraction) }` in seconds, of what a stage has recorded since the scrape `base`, or else
 * since the server's start. A percentile is the upper bound of its bucket.
 */
export function stageTimes(scrape, base, stage) {
  const growth = (name, labels) => scrape.value(name, labels) - (base?.value(name, labels) ?? 0);
  const count = growth('steppe_stage_seconds_count', { stage });
  const baseBuckets = base?.all('steppe_stage_seconds_bucket', { stage });
  const percentile = (fraction) => {
    const isReached = ({ value }, index) => value - (baseBuckets?.[index].value ?? 0) >= fraction * count;
    const bound = scrape.all('steppe_stage_seconds_bucket', { stage }).find(isReached).labels.le;
    return bound === '+Inf' ? Infinity : Number(bound);
  };
  return { count, mean: growth('steppe_stage_seconds_sum', { stage }) / count, percentile };
}
