// Light or dark: as the system says, unless the user has chosen the opposite.
import { html } from './preact.js';
import { Store, useStore } from './store.js';

const KEY = 'steppe.theme';
const prefersDark = matchMedia('(prefers-color-scheme: dark)');
const ofSystem = () => (prefersDark.matches ? 'dark' : 'light');
const theme = new Store('');

function apply() {
  theme.set(localStorage.getItem(KEY) ?? ofSystem());
  document.documentElement.dataset.theme = theme.value;
  dispatchEvent(new Event('themechange'));
}

function choose(chosen) {
  if (chosen === ofSystem()) localStorage.removeItem(KEY);
  else localStorage.setItem(KEY, chosen);
  apply();
}

prefersDark.addEventListener('change', apply);
apply();

export function ThemeSwitch() {
  const other = useStore(theme) === 'dark' ? 'light' : 'dark';
  const label = `Switch to the ${other} theme`;
  return html`
    <button type="button" class="plain" aria-label=${label} title=${label} onClick=${() => choose(other)}>
      <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
        <circle cx="8" cy="8" r="6.5" /><path class="filled" d="M8 1.5a6.5 6.5 0 0 1 0 13z" />
      </svg>
    </button>`;
}
