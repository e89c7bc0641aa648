// Every change passes through one dialog, which says what will happen and shows the agent's refusal.
import { Notice } from './components.js';
import { html, useLayoutEffect, useRef, useState } from './preact.js';
import { refreshAll } from './reads.js';
import { address } from './router.js';
import { Store, useStore } from './store.js';

const MESSAGE_MS = 6_000;

const question = new Store(null);
const message = new Store('');
let messageTimer;

/** Resolves to the result of `action`, or to undefined if the user cancels. */
export function confirm({ title, body, verb, danger, action }) {
  return new Promise((resolve) => question.set({ title, body, verb, danger, action, resolve }));
}

export function notify(text) {
  message.set(text);
  clearTimeout(messageTimer);
  messageTimer = setTimeout(() => message.set(''), MESSAGE_MS);
}

/** A button that runs `action` after a confirmation, and then shows `done`. `name` is its label for screen readers. */
export function Action({ label, name, title = label, body, verb = label, danger, primary, action, done }) {
  const run = async () => {
    const result = await action();
    if (done) notify(done);
    return result;
  };
  return html`
    <button type="button" class="${danger ? 'danger' : ''} ${primary ? 'primary' : ''}" aria-label=${name}
      onClick=${() => confirm({ title, body, verb, danger, action: run })}>${label}</button>`;
}

function close(result) {
  question.value?.resolve(result);
  question.set(null);
}

// The action would otherwise go to the region of the new address.
address.subscribe(() => close());

function Dialog({ title, body, verb, danger, action }) {
  const dialog = useRef();
  const [{ isBusy, error }, setState] = useState({});
  useLayoutEffect(() => {
    const opener = document.activeElement;
    dialog.current.showModal();
    return () => setTimeout(() => opener.focus());
  }, []);
  const run = async () => {
    setState({ isBusy: true });
    try {
      close(await action());
    } catch (refusal) {
      setState({ error: refusal });
    }
    refreshAll();
  };
  // The browser's own `close` event comes later, and could end the next question.
  const cancel = (event) => {
    event.preventDefault();
    if (!isBusy) close();
  };
  return html`
    <dialog ref=${dialog} aria-labelledby="question" onClose=${() => close()}
      onCancel=${cancel}>
      <div class="stack">
        <h2 id="question">${title}</h2>
        <div class="stack">${body}</div>
        ${error && html`
          <${Notice} tone="bad">
            <span role="alert">${error.message}</span>
            ${error.status === 0 && '. The change may have been made all the same: look before you repeat it.'}
          <//>`}
        <div class="row end">
          <button type="button" disabled=${isBusy} onClick=${() => close()}>Cancel</button>
          <button type="button" class="primary ${danger ? 'danger' : ''}" disabled=${isBusy} onClick=${run}>
            ${verb}
          </button>
        </div>
      </div>
    </dialog>`;
}

/** The shell renders this once. */
export function Overlays() {
  const current = useStore(question);
  const text = useStore(message);
  return html`
    ${current && html`<${Dialog} ...${current} />`}
    <div class="toast" role="status">${text && html`<p>${text}</p>`}</div>`;
}
