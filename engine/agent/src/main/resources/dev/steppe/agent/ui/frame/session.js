// Who the user is in the page's region.
import { ApiError, denials, path, request } from './api.js';
import { ALL_RIGHTS, NO_RIGHTS, rightsOf } from './rights.js';
import { address, currentRegion, setQuery } from './router.js';
import { Store } from './store.js';
import { currentSecret, keepSecret } from './token.js';

const RETRY_MS = 2_000;
const TIMEOUT_MS = 15_000;

/**
 * `status` is `loading`, `unreachable`, `open` (no ACLs), `anonymous` or `signed-in`. `problem` tells why the region is
 * unreachable, or why the last token was rejected.
 */
export const session = new Store({ status: 'loading', region: currentRegion(), allows: NO_RIGHTS });

/** Whether the token has a capability in a namespace (`*` for any), or a level such as `node:write`. */
export const can = (capability, namespace) => session.value.allows(capability, namespace);

/** Whether the token may change a job of several regions. */
export const isGlobal = () => session.value.status === 'open' || Boolean(session.value.token?.Global);

export const isManager = () => session.value.allows === ALL_RIGHTS;

let checkCount = 0;
let isChecking = false;
let retry;

export async function startSession() {
  const oneTimeSecret = address.value.query.ott;
  let problem;
  if (oneTimeSecret) {
    setQuery({ ott: '' });
    try {
      const body = { OneTimeSecretID: oneTimeSecret };
      keepSecret((await request('PUT', '/v1/acl/token/onetime/exchange', { body, secret: '' })).Token.SecretID);
    } catch (error) {
      problem = `The one-time token was not accepted (${error.message}). It works once, within ten minutes.`;
    }
  }
  address.subscribe(() => {
    if (currentRegion() !== session.value.region) {
      session.set({ status: 'loading', region: currentRegion(), allows: NO_RIGHTS });
      check();
    }
  });
  denials.subscribe(() => session.value.status !== 'anonymous' && !isChecking && check());
  check(problem);
}

/** Rejects with an ApiError if the region does not know the secret. */
export async function signIn(secret, isPersistent) {
  const identity = await identify(secret);
  keepSecret(secret, isPersistent);
  checkCount++;
  session.set({ ...identity, region: currentRegion() });
}

export function signOut() {
  keepSecret('');
  session.set({ status: 'loading', region: currentRegion(), allows: NO_RIGHTS });
  check();
}

async function check(problem) {
  const number = ++checkCount;
  clearTimeout(retry);
  isChecking = true;
  const identity = await identify(currentSecret()).catch(withoutIdentity);
  isChecking = false;
  if (number !== checkCount) return;
  if (identity.status === 'unreachable') {
    retry = setTimeout(check, RETRY_MS, problem);
    if (!['loading', 'unreachable'].includes(session.value.status)) return;
  }
  session.set({ problem, ...identity, region: currentRegion() });
}

/** A rejected secret is kept, as it may be a local token of another region. */
function withoutIdentity(error) {
  if (error.kind !== 'token-rejected') {
    return { status: 'unreachable', allows: NO_RIGHTS, problem: error.message };
  }
  const problem = `Region ${currentRegion()} does not accept your token (${error.message}).`;
  return { status: 'anonymous', allows: NO_RIGHTS, ...(currentSecret() && { problem }) };
}

async function identify(secret) {
  const read = (url) => request('GET', url, { secret, signal: AbortSignal.timeout(TIMEOUT_MS) });
  const open = { status: 'open', allows: ALL_RIGHTS };
  // Without ACLs, the token's route responds with an error, which browsers log. This route does not.
  if (!secret && (await read('/v1/agent/self').catch(unlessTransient))?.config.ACL.Enabled === false) return open;
  try {
    const token = await read('/v1/acl/token/self');
    const status = secret ? 'signed-in' : 'anonymous';
    if (token.Type === 'management') return { status, token, allows: ALL_RIGHTS };
    const names = (await read('/v1/acl/policy/self')).map((policy) => policy.Name);
    const policies = await Promise.all(names.map((name) => read(path`/v1/acl/policy/${name}`)));
    return { status, token, allows: rightsOf(policies.map((policy) => policy.RulesJSON)) };
  } catch (error) {
    if (error.kind === 'acls-disabled') return open;
    throw error;
  }
}

function unlessTransient(error) {
  if (!(error instanceof ApiError) || error.isTransient) throw error;
}
