// Requests to the agent's HTTP API, with the user's token and the page's region.
import { address, queryString } from './router.js';
import { Store } from './store.js';
import { currentSecret } from './token.js';

/** Counts responses with status 403: the token may have expired, or lost a right. */
export const denials = new Store(0);

/** The errors that Nomad's protocol tells apart only by their first words. They are read here, and nowhere else. */
const KINDS = [
  ['No cluster leader', 'no-leader'],
  ['Permission denied', 'token-rejected'],
  ['ACL token expired', 'token-rejected'],
  ['ACL support disabled', 'acls-disabled'],
];

/** A refusal or, with status 0, no response at all. `data` is its parsed body, if that is JSON. */
export class ApiError extends Error {
  constructor(status, message, data) {
    super(message);
    this.status = status;
    this.data = data;
    this.kind = KINDS.find(([words]) => message.startsWith(words))?.[1] ?? 'other';
  }

  /** Whether the agent or its region is away, as opposed to having refused this request. */
  get isTransient() {
    return [0, 429, 502, 503, 504].includes(this.status) || this.kind === 'no-leader';
  }
}

const noResponse = () => new ApiError(0, 'the agent does not respond');

/** A tagged template that encodes each value as one segment. */
export function path(texts, ...values) {
  return String.raw({ raw: texts }, ...values.map(encodeURIComponent));
}

/** The address of a request; it names the page's region unless `query` names another. */
export const urlOf = (url, query) => url + queryString({ region: address.value.query.region, ...query });

async function send(method, url, { body, signal, secret = currentSecret() }) {
  const response = await fetch(url, {
    method,
    signal,
    cache: 'no-store',
    headers: secret ? { 'X-Nomad-Token': secret } : {},
    body: body === undefined ? undefined : JSON.stringify(body),
  }).catch(() => Promise.reject(noResponse()));
  if (response.ok) return response;
  if (response.status === 403) denials.set(denials.value + 1);
  const text = (await textOf(response)).trim();
  throw new ApiError(response.status, text || `status ${response.status}`, dataOf(text));
}

function dataOf(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

const textOf = (response) => response.text().catch(() => Promise.reject(noResponse()));

/** The text and the headers of the response. */
export async function exchange(method, fullUrl, options) {
  const response = await send(method, fullUrl, options);
  return { text: await textOf(response), headers: response.headers };
}

/** The parsed response; null if it is empty. Rejects with an ApiError. */
export async function request(method, url, options = {}) {
  const { text } = await exchange(method, urlOf(url, options.query), options);
  return text ? JSON.parse(text) : null;
}

/** Yields the text of a response as it arrives, and ends quietly when `signal` aborts. Holds a connection. */
export async function* stream(url, { query, signal } = {}) {
  try {
    const response = await send('GET', urlOf(url, query), { signal });
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      yield chunk.value;
    }
  } catch (error) {
    if (!signal?.aborted) throw error instanceof ApiError ? error : noResponse();
  }
}
