// Live data for views: a hook that reads an address, and reads it again when the event stream reports a change.
import { urlOf } from './api.js';
import { visible } from './clock.js';
import { followEvents, isSampling } from './events.js';
import { useLayoutEffect, useMemo } from './preact.js';
import { outdate, readOf, use, wantedTopics } from './reads.js';
import { address, currentRegion } from './router.js';
import { session } from './session.js';
import { Store, useStore } from './store.js';

export { useNow, useVisible } from './clock.js';

const NO_READ = { state: new Store({ loading: false }), refresh() {} };

/**
 * Reads `url`, unless it is null, and returns `{ data, error, loading, nextToken, readAtMs, refresh }`. While the agent
 * is away, `error` is set and `data` is kept; a refusal clears it.
 *
 * - `topics`, such as `['Job:web', 'Deployment']`: the events after which it is read again;
 * - `everyMs`: a period, for data without events. The header admits it, unless it is a second;
 * - `text`: the response is not JSON;
 * - `source`: `remote` if the agent waits for another region, `watcher` if the watcher may; a slow response is then no
 *   reason to read less often. `probe` waits for no other read;
 * - `deltaQuery(data)`: parameters that let the agent omit fields that `data` has; these fields are kept;
 * - `ageOf(data)`: how old the data were when they arrived, in milliseconds;
 * - `isAside`: the data are no part of the view, so the header ignores their age.
 */
export function useRead(url, { query, topics = [], everyMs, source = 'local', ...options } = {}) {
  const fullUrl = url && urlOf(url, query);
  const read = useMemo(() => (fullUrl ? readOf(fullUrl, { source, ...options }) : NO_READ), [fullUrl]);
  useLayoutEffect(() => (fullUrl ? use(read, { topics, everyMs }) : undefined), [read, topics.join('\n'), everyMs]);
  return { ...useStore(read.state), refresh: read.refresh };
}

function concerns(topic, event) {
  const keys = [event.Key, ...(event.FilterKeys ?? [])];
  return topic === event.Topic || keys.some((key) => topic === `${event.Topic}:${key}`);
}

const listener = {
  onEvent: (event) => outdate((topic) => concerns(topic, event)),
  onGap: () => outdate(() => true),
};

let following = { key: '', controller: new AbortController() };

/** The page has one stream, for the topics of all its reads, and none while it is hidden. */
function follow() {
  const topics = visible.value ? wantedTopics.value : '';
  const key = topics && [currentRegion(), session.value.token?.AccessorID, topics].join('\n');
  if (key === following.key) return;
  following.controller.abort();
  following = { key, controller: new AbortController() };
  isSampling.set(false);
  if (topics) followEvents(topics.split('\n'), listener, following.controller.signal);
}

[visible, wantedTopics, address, session].forEach((store) => store.subscribe(follow));
