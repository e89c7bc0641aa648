// Follows the output of a task. Only the tail is kept, so a task that writes without pause costs bounded memory.
import { html, useEffect, useLayoutEffect, useRef, useState } from '../../frame/preact.js';
import { path, stream } from '../../frame/api.js';
import { Card, Notice } from '../../frame/components.js';
import { useVisible } from '../../frame/live.js';
import { can } from '../../frame/session.js';
import { hasEnded } from './allocations.js';
import { Select } from './parts.js';

const TAIL_MAX_CHARS = 100000;
const REDRAW_MS = 150;
const RETRY_MS = 3000;
const BOTTOM_SLACK_PX = 24;
const TERMINAL_COLOURS = /\x1b\[[0-9;]{0,32}m/g;

export const mayReadLogs = ({ Namespace: namespace }) => can('read-logs', namespace) || can('read-fs', namespace);

export const withoutColours = (text) => text.replace(TERMINAL_COLOURS, '');

/** The end of `text`, from the start of a line if it has one. */
function tailOf(text) {
  if (text.length <= TAIL_MAX_CHARS) {
    return text;
  }
  const tail = text.slice(-TAIL_MAX_CHARS);
  return tail.slice(tail.lastIndexOf('\n') === tail.indexOf('\n') ? 0 : tail.indexOf('\n') + 1);
}

/** The tail of a log, and the error that ended its stream. Each connection reads the tail anew. */
function useLog(allocation, task, type, isFollowing) {
  const [log, setLog] = useState({ text: '' });
  const [attempt, setAttempt] = useState(0);
  const isLive = !hasEnded(allocation);
  useEffect(() => {
    if (!isFollowing) {
      return undefined;
    }
    const aborter = new AbortController();
    const query = { task, type, follow: true, plain: true, origin: 'end', offset: TAIL_MAX_CHARS };
    let text = '';
    let timer;
    const show = (error) => {
      timer = undefined;
      const plain = withoutColours(text);
      setLog((shown) => ({ task, type, error, text: error && !text ? shown.text : plain }));
    };
    const follow = async () => {
      for await (const chunk of stream(path`/v1/client/fs/logs/${allocation.ID}`, { query, signal: aborter.signal })) {
        text = tailOf(text + chunk);
        timer ??= setTimeout(show, REDRAW_MS);
      }
    };
    const end = (error) => {
      if (!aborter.signal.aborted) {
        clearTimeout(timer);
        show(error);
        timer = isLive ? setTimeout(() => setAttempt(attempt + 1), RETRY_MS) : undefined;
      }
    };
    setLog((shown) => ({ task, type, text: shown.task === task && shown.type === type ? shown.text : '' }));
    follow().then(end, end);
    return () => {
      aborter.abort();
      clearTimeout(timer);
    };
  }, [task, type, isFollowing, isLive, attempt]);
  return log;
}

export function Logs({ allocation, tasks, first }) {
  const [task, setTask] = useState(tasks.includes(first) ? first : tasks[0]);
  const [type, setType] = useState('stdout');
  const [isPaused, setPaused] = useState(false);
  const { text, error } = useLog(allocation, task, type, useVisible() && !isPaused);
  const box = useRef();
  const isAtBottom = useRef(true);
  useLayoutEffect(() => {
    if (isAtBottom.current) {
      box.current.scrollTop = box.current.scrollHeight;
    }
  }, [text]);
  const onScroll = ({ target }) => {
    isAtBottom.current = target.scrollHeight - target.scrollTop - target.clientHeight < BOTTOM_SLACK_PX;
  };
  const choose = (set) => (value) => {
    set(value);
    setPaused(false);
    isAtBottom.current = true;
  };
  const pairs = (names) => names.map((name) => [name, name]);
  const controls = html`
    ${tasks.length > 1 && html`
      <${Select} label="Task" value=${task} options=${pairs(tasks)} onChange=${choose(setTask)} />`}
    <${Select} label="Stream" value=${type} options=${pairs(['stdout', 'stderr'])} onChange=${choose(setType)} />
    ${!hasEnded(allocation) && html`
      <button onClick=${() => setPaused(!isPaused)}>${isPaused ? 'Follow' : 'Pause'}</button>`}`;
  return html`
    <${Card} title="Log" actions=${controls}>
      <div class="stack">
        ${error && html`<${Notice} tone="wait">The log cannot be read: ${error.message}<//>`}
        <pre class="job-log" ref=${box} tabindex="0" role="log" aria-live="off" aria-label="${type} of ${task}"
          onScroll=${onScroll}>${text || html`<span class="muted">No output.</span>`}</pre>
      </div>
    <//>`;
}
