// Numbers and times as text.

export const count = (number) => number.toLocaleString('en-US');

export const plural = (number, noun, nouns = `${noun}s`) => `${count(number)} ${number === 1 ? noun : nouns}`;

export const percent = (fraction) => `${Math.round(fraction * 100)} %`;

export const shortId = (id) => id.slice(0, 8);

export const clockTime = (unixMs) => new Date(unixMs).toLocaleTimeString('en-GB');

/** Such as `a, b and c`. */
export const list = (texts) => new Intl.ListFormat('en-GB').format(texts);

/** Three significant digits in the largest unit that fits. */
function scaled(number, step, units) {
  let index = 0;
  while (index < units.length - 1 && Math.abs(number) >= step ** (index + 1)) index++;
  const value = number / step ** index;
  return `${count(value >= 100 ? Math.round(value) : Number(value.toPrecision(3)))} ${units[index]}`;
}

export const bytes = (number) => scaled(number, 1024, ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB']);

export const mebibytes = (mib) => scaled(mib, 1024, ['MiB', 'GiB', 'TiB', 'PiB']);

export const megahertz = (mhz) => scaled(mhz, 1000, ['MHz', 'GHz', 'THz']);

export const latency = (seconds) => scaled(seconds * 1e6, 1000, ['µs', 'ms', 's']);

const TIME_UNITS = [['d', 86_400], ['h', 3_600], ['min', 60], ['s', 1]];

/** The two largest units, such as `3 min 20 s`. */
export function duration(ms) {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const index = TIME_UNITS.findIndex(([, size]) => seconds >= size);
  if (index < 0) return '0 s';
  const [[unit, size], [nextUnit, nextSize] = ['', Infinity]] = TIME_UNITS.slice(index);
  const rest = Math.floor((seconds % size) / nextSize);
  return `${Math.floor(seconds / size)} ${unit}${rest ? ` ${rest} ${nextUnit}` : ''}`;
}
