// The reads that views show, and when each is repeated. The pace is what keeps open pages cheap for a server.
import { exchange } from './api.js';
import { nowMs, visible } from './clock.js';
import { isSampling, REST_MS } from './events.js';
import { queryString } from './router.js';
import { Store } from './store.js';

/** By the source of a read. A region that is away must hold up neither this region's reads nor the watcher's. */
const IN_FLIGHT_MAX = { local: 2, watcher: 1, remote: 1, probe: 1 };
const TIMEOUT_MS = 15_000;
const RETRY_MS = 2_000;
const PAUSE_MIN_MS = 1_000;
const PAUSE_MAX_MS = 30_000;
/** The pause after a response grows with its size, and with the time that it took. */
const CHARS_PER_PAUSE_MS = 50;
const PAUSE_PER_DURATION = 20;

const reads = new Map();
let timer;

/** One address that is being shown. Its `state` is `{ data, error, loading, nextToken, readAtMs }`. */
class Read {
  state = new Store({ loading: true });
  /** The options of each component that shows it. */
  users = new Set();
  isOutdated = true;
  controller = null;
  #endedAtMs = -Infinity;
  #pauseMs = 0;
  #durationMs = 0;
  #text;
  /** When the request for the data began, and since when a change is known that they lack. */
  #askedAtMs;
  #behindSinceMs;
  #isSlowed = false;

  constructor(url, options) {
    this.url = url;
    this.options = options;
  }

  get topics() {
    return [...this.users].flatMap((user) => user.topics);
  }

  get #everyMs() {
    return Math.min(...[...this.users].map((user) => user.everyMs ?? Infinity));
  }

  /** On the scale of `performance.now()`. */
  get dueMs() {
    return this.#endedAtMs + Math.max(this.#pauseMs, this.isOutdated ? 0 : this.#everyMs);
  }

  /** `{ ageMs, isPrompt }`: how old the data may be, and whether a change would show in about a second. */
  get currency() {
    const { data } = this.state.value;
    if (this.#askedAtMs === undefined || this.options.isAside) return { ageMs: 0, isPrompt: true };
    const isSampled = isSampling.value && this.topics.length > 0;
    const periodMs = Math.min(this.#everyMs, isSampled ? REST_MS : Infinity);
    const now = performance.now();
    const sourceAgeMs = data && this.options.ageOf ? this.options.ageOf(data) : 0;
    if (periodMs === Infinity) return { ageMs: sourceAgeMs + now - (this.#behindSinceMs ?? now), isPrompt: true };
    const ageMs = Math.max(periodMs, sourceAgeMs + now - this.#askedAtMs);
    return { ageMs, isPrompt: periodMs <= PAUSE_MIN_MS && !this.#isSlowed };
  }

  outdate() {
    this.isOutdated = true;
    this.#behindSinceMs ??= isSampling.value ? this.#askedAtMs : performance.now();
  }

  refresh = () => {
    this.outdate();
    this.#pauseMs = 0;
    schedule();
  };

  async run() {
    const startedAtMs = performance.now();
    this.isOutdated = false;
    this.controller = new AbortController();
    const signal = AbortSignal.any([this.controller.signal, AbortSignal.timeout(TIMEOUT_MS)]);
    this.#pauseMs = PAUSE_MAX_MS; // The limit of the next pause, unless `refresh` lowers it meanwhile.
    let pauseMs = RETRY_MS;
    try {
      const { text, headers } = await exchange('GET', this.#nextUrl(), { signal });
      this.#onResponse(text, headers);
      pauseMs = this.#pauseAfter(text.length, performance.now() - startedAtMs);
    } catch (error) {
      this.isOutdated ||= Boolean(error.isTransient);
      this.state.set({ ...(error.isTransient && this.state.value), error, loading: false });
    }
    if (!this.state.value.error?.isTransient) {
      this.#askedAtMs = startedAtMs;
      this.#behindSinceMs = this.isOutdated ? startedAtMs : undefined;
      this.#isSlowed = pauseMs > PAUSE_MIN_MS;
    }
    this.#pauseMs = Math.min(this.#pauseMs, pauseMs);
    this.#endedAtMs = performance.now();
    this.controller = null;
    schedule();
  }

  #nextUrl() {
    const { data } = this.state.value;
    const delta = data && this.options.deltaQuery ? queryString(this.options.deltaQuery(data)) : '';
    return this.url + (this.url.includes('?') ? delta.replace('?', '&') : delta);
  }

  /** An unchanged response keeps the identity of `data`, so that views can memoize. */
  #onResponse(text, headers) {
    let { data } = this.state.value;
    if (data === undefined || text !== this.#text) {
      const response = this.options.text ? text : JSON.parse(text || 'null');
      data = this.options.deltaQuery ? { ...data, ...response } : response;
    }
    this.#text = text;
    this.state.set({ data, loading: false, nextToken: headers.get('X-Nomad-NextToken') ?? '', readAtMs: nowMs() });
  }

  /** One slow response is chance. Waiting for another machine costs the server nothing. */
  #pauseAfter(chars, durationMs) {
    const isOfState = this.topics.length > 0 && this.options.source === 'local';
    const typicalMs = isOfState ? Math.min(durationMs, this.#durationMs) : 0;
    this.#durationMs = durationMs;
    return Math.max(PAUSE_MIN_MS, chars / CHARS_PER_PAUSE_MS, typicalMs * PAUSE_PER_DURATION);
  }
}

/** Starts the reads that are due, longest due first, and sets the timer for the next. */
function schedule() {
  clearTimeout(timer);
  const inFlight = [...reads.values()].filter((read) => read.controller);
  const hasSlot = (source) => inFlight.filter((read) => read.options.source === source).length < IN_FLIGHT_MAX[source];
  const mayStart = (read) => !read.controller && read.users.size > 0 && hasSlot(read.options.source);
  const [next] = [...reads.values()].filter(mayStart).sort((a, b) => a.dueMs - b.dueMs || 0);
  if (!visible.value || !next || next.dueMs === Infinity) return;
  const waitMs = next.dueMs - performance.now();
  if (waitMs > 0) {
    timer = setTimeout(schedule, waitMs);
  } else {
    next.run();
    schedule();
  }
}

visible.subscribe(schedule);

/** The topics of all reads, sorted and joined by newlines, so that equal sets compare equal. */
export const wantedTopics = new Store('');

function onUsersChanged() {
  // After the render: a view that replaces another one often wants the same reads and topics.
  queueMicrotask(() => {
    for (const [url, read] of reads) {
      if (read.users.size === 0) {
        reads.delete(url);
        read.controller?.abort();
      }
    }
    const topics = new Set([...reads.values()].flatMap((read) => read.topics));
    const isCovered = (topic) => topic.includes(':') && topics.has(topic.split(':')[0]);
    wantedTopics.set([...topics].filter((topic) => !isCovered(topic)).sort().join('\n'));
    schedule();
  });
}

/** The shared read of `url`. It runs while somebody has `use`d it. */
export function readOf(url, options) {
  if (!reads.has(url)) reads.set(url, new Read(url, options));
  return reads.get(url);
}

/** Returns the function that ends the use. */
export function use(read, user) {
  reads.set(read.url, read);
  read.users.add(user);
  onUsersChanged();
  return () => {
    read.users.delete(user);
    onUsersChanged();
  };
}

/** Marks the reads as outdated that have a topic for which `isAffected`; they run at their pace. */
export function outdate(isAffected) {
  for (const read of reads.values()) {
    if (read.topics.some(isAffected)) read.outdate();
  }
  schedule();
}

/** The currency of the page: that of its oldest and its slowest read. */
export function currency() {
  const all = [...reads.values()].map((read) => read.currency);
  return { ageMs: Math.max(0, ...all.map(({ ageMs }) => ageMs)), isPrompt: all.every(({ isPrompt }) => isPrompt) };
}

/** Repeats every read at once, as after a write. */
export function refreshAll() {
  reads.forEach((read) => read.refresh());
}
