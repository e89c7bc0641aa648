// The secret of the user's token. It is sent in a header only: a cookie would also travel with other pages' requests.
const KEY = 'steppe.token';

let secret = sessionStorage.getItem(KEY) ?? localStorage.getItem(KEY) ?? '';

export const currentSecret = () => secret;

/** Keeps the secret for this tab or, if `isPersistent`, for this browser. An empty secret removes it. */
export function keepSecret(newSecret, isPersistent = false) {
  secret = newSecret;
  sessionStorage.removeItem(KEY);
  localStorage.removeItem(KEY);
  if (secret) (isPersistent ? localStorage : sessionStorage).setItem(KEY, secret);
}
