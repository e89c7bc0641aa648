// The servers of the region, as their leader sees them.
import { Card, Status, Table } from '../../frame/components.js';
import { count, latency } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { html } from '../../frame/preact.js';
import { can } from '../../frame/session.js';
import { followersOf } from './health.js';

const EVERY_MS = 10_000;

const orDash = (value, format) => (Number.isFinite(value) ? format(value) : '–');

const COLUMNS = [
  { title: 'Server', cell: (row) => html`<strong>${row.name}</strong>` },
  { title: 'Role', cell: (row) => row.role ?? '–' },
  { title: 'Status', cell: (row) => html`<${Status} status=${row.status} tone=${row.tone} />` },
  { title: 'Address', optional: true, cell: (row) => html`<span class="mono">${row.address ?? '–'}</span>` },
  { title: 'Last heard', numeric: true, optional: true, cell: (row) => orDash(row.silentS, latency) },
  { title: 'Round trip', numeric: true, optional: true, cell: (row) => orDash(row.roundTripS, latency) },
  { title: 'Lag', numeric: true, cell: (row) => orDash(row.lag, count) },
];

/** `scrape` is undefined without a leader. Names and addresses of all servers need the right to read nodes. */
export function Members({ scrape }) {
  const read = useRead(can('node:read') ? '/v1/agent/members' : null, { query: { local: true }, everyMs: EVERY_MS });
  const members = (read.data?.Members ?? []).map((member) => ({
    name: member.Name,
    address: `${member.Addr}:${member.Port}`,
    status: member.Status,
  }));
  const rows = scrape ? withRoles(members, followersOf(scrape)) : members;
  return rows.length > 0 && html`
    <${Card} flush><${Table} rows=${rows} rowKey=${(row) => row.name} columns=${COLUMNS} /><//>`;
}

function withRoles(members, followers) {
  const others = members.filter((member) => !followers.some((follower) => follower.name === member.name));
  const leader = { ...(others.length === 1 ? others[0] : { name: 'The leader' }), role: 'leader', status: 'alive' };
  return [leader, ...followers.map((follower) => ({
    ...members.find((member) => member.name === follower.name),
    ...follower,
    role: follower.isVoter ? 'follower' : 'learner',
    ...statusOf(follower),
  }))];
}

function statusOf({ isSilent, getsSnapshot }) {
  if (isSilent) return { status: 'silent', tone: 'bad' };
  return getsSnapshot ? { status: 'gets a snapshot', tone: 'wait' } : { status: 'alive' };
}
