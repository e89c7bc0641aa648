// Variables. The page requests the items of a variable only while the user wants to see them.
import { path } from '../../frame/api.js';
import { Ago, Card, Empty, Facts, Loaded, Page, Search, Table } from '../../frame/components.js';
import { useRead } from '../../frame/live.js';
import { html, useState } from '../../frame/preact.js';
import { href, navigate } from '../../frame/router.js';
import { PAGE_ROWS, Pager } from '../jobs/parts.js';

/** Variables have no events. */
const EVERY_MS = 5_000;

const when = (nanos) => html`<${Ago} ms=${nanos / 1e6} />`;
const variableHref = (row) => href(['variables', 'var', ...`${row.Path}@${row.Namespace}`.split('/')]);

const COLUMNS = [
  { title: 'Path', cell: (row) => html`<a href=${variableHref(row)}>${row.Path}</a>` },
  { title: 'Namespace', cell: (row) => row.Namespace },
  { title: 'Changed', numeric: true, cell: (row) => when(row.ModifyTime) },
];

/** The nomad command prints a prefix as `variables/path/PREFIX`. */
export function VariableList({ params: { rest }, query, namespace }) {
  const { prefix = rest.slice(1).join('/'), page } = query;
  const read = useRead('/v1/vars', {
    query: { namespace, prefix, per_page: PAGE_ROWS, next_token: page },
    everyMs: EVERY_MS,
  });
  const search = (text) => navigate(href(['variables'], { prefix: text }), { replace: true });
  return html`
    <${Page} title="Variables">
      <div class="row"><${Search} label="Path begins with" value=${prefix} onInput=${search} /></div>
      <${Card} flush>
        <${Loaded} read=${read}>${(rows) => html`
          <${Table} rows=${rows} rowKey=${variableHref} columns=${COLUMNS}
            empty="There is no variable here that you may list." />`}
        <//>
      <//>
      <${Pager} page=${page} nextToken=${read.nextToken}
        hrefOf=${(token) => href(['variables'], { prefix, page: token })} />
    <//>`;
}

export function VariablePage({ params: { variable }, namespace }) {
  const read = useRead('/v1/vars', { query: { namespace, prefix: variable, per_page: 1 }, everyMs: EVERY_MS });
  const stub = read.data?.find((row) => row.Path === variable);
  return html`
    <${Page} title=${variable} crumbs=${[['Variables', href(['variables'], { namespace })]]}
      subtitle="A variable in namespace ${namespace}">
      <${Card}>
        <${Loaded} read=${read}>${() => (stub
          ? html`<${Facts} facts=${[
            ['Created', when(stub.CreateTime)],
            ['Changed', when(stub.ModifyTime)],
            ['Index', stub.ModifyIndex],
          ]} />`
          : html`<p class="muted">This variable does not exist, or you may not list it.</p>`)}
        <//>
      <//>
      <${Items} key=${variable} variable=${variable} namespace=${namespace} />
    <//>`;
}

const ITEM_COLUMNS = [
  { title: 'Key', cell: ([key]) => key },
  { title: 'Value', cell: ([, value]) => html`<span class="mono">${value}</span>` },
];

function Items({ variable, namespace }) {
  const [isShown, setShown] = useState(false);
  const read = useRead(isShown ? path`/v1/var/${variable}` : null, { query: { namespace }, everyMs: EVERY_MS });
  const toggle = html`<button type="button" onClick=${() => setShown(!isShown)}>${isShown ? 'Hide' : 'Show'}</button>`;
  const table = ({ Items: items }) => html`
    <div class="variable-items">
      <${Table} rows=${Object.entries(items ?? {})} rowKey=${([key]) => key} columns=${ITEM_COLUMNS} />
    </div>`;
  return html`
    <${Card} title="Items" actions=${toggle} flush>
      ${isShown
        ? html`<${Loaded} read=${read}>${table}<//>`
        : html`<${Empty}>The items may be secrets, so they are read only when you press Show.<//>`}
    <//>`;
}
