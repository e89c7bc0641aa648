// Signing in and out.
import { Card, Facts, Notice, Page } from './components.js';
import { list } from './format.js';
import { html, useState } from './preact.js';
import { address, href, navigate } from './router.js';
import { session, signIn, signOut } from './session.js';
import { useStore } from './store.js';

export const signInRoutes = ['sign-in', 'settings/tokens'].map((path) => ({ path, view: SignIn }));

export function SignIn() {
  const { status, token, problem, region } = useStore(session);
  if (status === 'open') {
    return html`<${Page} title="Token"><${Notice}>Region ${region} has no ACLs, so it needs no token.<//><//>`;
  }
  return html`
    <div class="narrow">
      <${Page} title=${status === 'signed-in' ? 'Token' : 'Sign in'}>
        ${problem && html`<${Notice} tone="bad">${problem}<//>`}
        ${status === 'signed-in' && html`<${CurrentToken} token=${token} />`}
        <${TokenForm} />
      <//>
    </div>`;
}

function CurrentToken({ token }) {
  return html`
    <${Card} title=${token.Name} actions=${html`<button type="button" onClick=${signOut}>Sign out</button>`}>
      <${Facts} facts=${[
        ['Type', `${token.Type}, ${token.Global ? 'global' : 'local'}`],
        ['Policies', list(token.Policies ?? [])],
        ['Roles', list((token.Roles ?? []).map((role) => role.Name))],
        ['Expires', token.ExpirationTime && new Date(token.ExpirationTime).toLocaleString('en-GB')],
      ]} />
    <//>`;
}

function TokenForm() {
  const [problem, setProblem] = useState('');
  const submit = async (event) => {
    event.preventDefault();
    const { secret, persistent } = event.target.elements;
    const isOwnAddress = signInRoutes.some((route) => route.path === address.value.segments.join('/'));
    try {
      await signIn(secret.value.trim(), persistent.checked);
      if (isOwnAddress) navigate(href([]));
    } catch (error) {
      setProblem(error.status === 403 ? 'No token has this secret. Enter its Secret ID.' : error.message);
    }
  };
  return html`
    <${Card}>
      <form class="stack" onSubmit=${submit}>
        <label class="field">
          Secret ID of a token
          <input name="secret" type="password" autocomplete="off" required pattern="[ !-~]+" />
        </label>
        <label class="row"><input name="persistent" type="checkbox" />Stay signed in after this tab is closed</label>
        ${problem && html`<${Notice} tone="bad"><span role="alert">${problem}</span><//>`}
        <div><button class="primary">Sign in</button></div>
        <p class="muted small">Or run <code>steppe ui --authenticate</code>, which opens the page with your token.</p>
      </form>
    <//>`;
}
