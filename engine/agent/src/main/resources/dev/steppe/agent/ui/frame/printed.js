// The nomad command prints addresses without the region, and some without the namespace or with the wrong one. If the
// address that opened the page names something that is not there, the page looks for it elsewhere.
import { path, request } from './api.js';
import { Notice } from './components.js';
import { notify } from './confirm.js';
import { html, useEffect, useState } from './preact.js';
import { address, currentRegion, href, navigate } from './router.js';
import { useStore } from './store.js';

const TIMEOUT_MS = 5_000;
const ROWS_MAX = 100;
const ROUTES_BY_ID = new Map([['allocations', 'allocation'], ['clients', 'node'], ['deployments', 'deployment']]);
const JOB_TABS = ['allocations', 'definition', 'deployments', 'evaluations', 'versions'];
const opening = address.value.segments.join('/');

const read = (url, query) => request('GET', url, { query, signal: AbortSignal.timeout(TIMEOUT_MS) });

/** `[name, namespace]` */
function split(text) {
  const at = text.lastIndexOf('@');
  return at > 0 ? [text.slice(0, at), text.slice(at + 1)] : [text, 'default'];
}

// A subject is `{ isHere(), placesIn(region) }`, both asynchronous. A place is `{ region, namespace, segments }`.

function withId(url, segments) {
  return { isHere: () => read(url), placesIn: (region) => read(url, { region }).then(() => [{ region, segments }]) };
}

/** An `@` may also belong to the job's ID, and so may slashes. */
function job([first, ...others]) {
  const tab = JOB_TABS.includes(others.at(-1)) ? [others.pop()] : [];
  if (first.includes('@') && others.length > 0) return null;
  const whole = [first, ...others].join('/');
  const [id, namespace] = split(whole);
  return {
    isHere: () => read(path`/v1/job/${id}`, { namespace }),
    placesIn: async (region) => {
      const named = (prefix) => read('/v1/jobs', { region, namespace: '*', prefix, per_page: ROWS_MAX })
        .then((rows) => rows.filter((row) => row.ID === prefix));
      const rows = (await Promise.all([...new Set([id, whole])].map(named))).flat();
      return rows.map(({ ID, Namespace }) =>
        ({ region, namespace: Namespace, segments: ['jobs', `${ID}@${Namespace}`, ...tab] }));
    },
  };
}

/** Only lists are read, which have no items. */
function variable(segments) {
  const [prefix, namespace] = split(segments.slice(2).join('/'));
  const placesIn = async (region) => {
    const [row] = await read('/v1/vars', { region, namespace, prefix, per_page: 1 });
    return row?.Path === prefix ? [{ region, namespace, segments }] : [];
  };
  return { isHere: async () => (await placesIn(currentRegion())).length > 0, placesIn };
}

function subjectOf({ segments, query }) {
  const [kind, id] = segments;
  if (query.region) return null;
  if (kind === 'evaluations' && query.currentEval) return withId(path`/v1/evaluation/${query.currentEval}`, segments);
  if (id && ROUTES_BY_ID.has(kind)) return withId(path`/v1/${ROUTES_BY_ID.get(kind)}/${id}`, segments);
  if (id === 'var' && kind === 'variables') return variable(segments);
  return id && kind === 'jobs' && !query.namespace ? job(segments.slice(1)) : null;
}

async function placesOf(subject) {
  if (await subject.isHere().catch((error) => ![403, 404].includes(error.status))) return [];
  const regions = await read('/v1/regions').catch(() => [currentRegion()]);
  return (await Promise.all(regions.map((region) => subject.placesIn(region).catch(() => [])))).flat();
}

const nameOf = ({ region, namespace }) => `region ${region}${namespace ? `, namespace ${namespace}` : ''}`;
const urlOf = ({ region, segments }) => href(segments, { ...address.value.query, region });

/** Goes to the place if there is only one, and else offers the places. */
export function Elsewhere() {
  const [places, setPlaces] = useState([]);
  const isOpening = ({ segments, query }) => segments.join('/') === opening && !query.region;
  const isShown = isOpening(useStore(address));
  useEffect(() => {
    const subject = isShown && subjectOf(address.value);
    if (!subject) return;
    placesOf(subject).then((found) => {
      if (found.length === 1 && isOpening(address.value)) {
        navigate(urlOf(found[0]), { replace: true });
        notify(`Found in ${nameOf(found[0])}`);
      }
      setPlaces(found);
    });
  }, []);
  return isShown && places.length > 1 && html`
    <div class="elsewhere">
      <${Notice} tone="idle">
        The address does not say which of these you mean:
        <ul>${places.map((place) => html`<li><a href=${urlOf(place)}>${nameOf(place)}</a></li>`)}</ul>
      <//>
    </div>`;
}
