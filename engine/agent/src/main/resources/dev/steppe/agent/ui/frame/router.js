// The address is the page's state: the view, the region and the namespace.
import { agent } from '../agent.js';
import { useEffect } from './preact.js';
import { Store } from './store.js';

const ROOT = '/ui/';

/** The current address, as `{ segments, query }`, both decoded. */
export const address = new Store(readAddress());

function readAddress() {
  return {
    segments: location.pathname.slice(ROOT.length).split('/').filter(Boolean).map(decode),
    query: Object.fromEntries(new URLSearchParams(location.search)),
  };
}

function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

export const currentRegion = () => address.value.query.region || agent.region;

/** A query string with its `?`. Empty values are dropped, and arrays repeated. */
export function queryString(query) {
  const pairs = Object.entries(query)
    .flatMap(([name, values]) => [values].flat().map((value) => [name, value]))
    .filter(([, value]) => value !== undefined && value !== null && value !== '');
  return pairs.length ? `?${new URLSearchParams(pairs)}` : '';
}

/** The address of a view. It keeps the region and the namespace, unless `query` sets them. */
export function href(segments, query = {}) {
  const { region, namespace } = address.value.query;
  const path = segments.map((segment) => encodeURIComponent(segment).replaceAll('%40', '@')).join('/');
  return ROOT + path + queryString({ region, namespace, ...query });
}

export const jobHref = (id, namespace, ...rest) => href(['jobs', `${id}@${namespace}`, ...rest]);

export function navigate(url, { replace = false } = {}) {
  if (replace) {
    history.replaceState(null, '', url);
  } else {
    history.pushState(null, '', url);
    scrollTo(0, 0);
  }
  address.set(readAddress());
}

/** Changes parameters of the current address, without an entry in the history. */
export function setQuery(changes) {
  navigate(location.pathname + queryString({ ...address.value.query, ...changes }), { replace: true });
}

/**
 * The first route that matches, with its parameters; null if none does. A job or a variable may be followed by `@` and
 * its namespace.
 */
export function match(routes, segments) {
  for (const route of routes) {
    const params = parameters(route.path.split('/').filter(Boolean), segments);
    if (params) {
      const name = ['job', 'variable'].find((candidate) => params[candidate] !== undefined);
      const at = name ? params[name].lastIndexOf('@') : -1;
      return at > 0
        ? { route, params: { ...params, [name]: params[name].slice(0, at) }, namespace: params[name].slice(at + 1) }
        : { route, params };
    }
  }
  return null;
}

/** In a pattern, `:name` takes a segment, `:name?` an optional one, `*name` all others as a path, `*` as a list. */
function parameters(pattern, segments) {
  const params = {};
  for (const [index, part] of pattern.entries()) {
    const segment = segments[index];
    if (part === '*') return { ...params, rest: segments.slice(index) };
    if (part.startsWith('*')) return segment ? { ...params, [part.slice(1)]: segments.slice(index).join('/') } : null;
    if (part.startsWith(':') && (segment !== undefined || part.endsWith('?'))) {
      params[part.slice(1).replace('?', '')] = segment;
    } else if (part !== segment) {
      return null;
    }
  }
  return segments.length <= pattern.length ? params : null;
}

export function useTitle(title) {
  useEffect(() => {
    document.title = `${title} · ${currentRegion()} · Steppe`;
  }, [title]);
}

addEventListener('popstate', () => address.set(readAddress()));

addEventListener('click', (event) => {
  const link = event.target.closest('a[href]');
  const isModified = event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
  if (link?.getAttribute('href').startsWith(ROOT) && !link.target && !isModified && !event.defaultPrevented) {
    event.preventDefault();
    navigate(link.href);
  }
});
