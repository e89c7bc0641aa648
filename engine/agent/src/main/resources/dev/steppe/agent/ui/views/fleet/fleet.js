// Reads the use of the fleet, and computes its shares.
import { useMemo } from '../../frame/preact.js';
import { count, mebibytes, megahertz } from '../../frame/format.js';
import { useRead } from '../../frame/live.js';
import { sum } from '../jobs/parts.js';

const REFRESH_MS = 1000;

export const MEASURES = [
  { key: 'cpu', label: 'CPU', field: 'CPU', format: megahertz },
  { key: 'memory', label: 'Memory', field: 'MemoryMB', format: mebibytes },
  { key: 'gpus', label: 'GPUs', field: 'GPUs', format: (amount) => count(Math.round(amount * 100) / 100) },
];

/** The fraction of a node that is allocated; NaN if the node has none of the resource. */
export const shareOf = (node, { field }) => node.allocated[field] / node.capacity[field];

export const amountsText = (node, { field, format }) =>
  `${format(node.allocated[field])} of ${format(node.capacity[field])}`;

/** The sums over the nodes that are up, in the form of a node. */
export function totalOf(nodes) {
  const up = nodes.filter((node) => node.status !== 'down');
  const sums = (part) => Object.fromEntries(MEASURES.map(({ field }) => [field, sum(up, (node) => node[part][field])]));
  return { capacity: sums('capacity'), allocated: sums('allocated') };
}

function nodesOf({ Nodes: nodes, Allocations: allocations, Allocated: allocated }) {
  const amounts = (columns, at) => ({ CPU: columns.CPU[at], MemoryMB: columns.MemoryMB[at], GPUs: columns.GPUs[at] });
  return nodes.ID.map((id, at) => ({
    id,
    name: nodes.Name[at],
    pool: nodes.NodePool[at],
    datacenter: nodes.Datacenter[at],
    status: nodes.Status[at],
    allocationCount: allocations[at],
    capacity: amounts(nodes.Capacity, at),
    allocated: amounts(allocated, at),
  }));
}

/** Reads `/v1/fleet`. The server repeats names and capacities only after a node has changed. */
export const useFleetColumns = (options, isWanted = true) =>
  useRead(isWanted ? '/v1/fleet' : null, { ...options, deltaQuery: (fleet) => ({ nodes_index: fleet.NodesIndex }) });

/** A read whose data are all nodes. */
export function useFleet() {
  const read = useFleetColumns({ everyMs: REFRESH_MS });
  return { ...read, data: useMemo(() => read.data && nodesOf(read.data), [read.data]) };
}

/** One node as `useFleet` has it; undefined until it is read. */
export function useNodeUse(id) {
  const { data } = useRead('/v1/fleet', { query: { node_id: id }, everyMs: REFRESH_MS });
  return data && nodesOf(data)[0];
}

/** Sorts by the share of `measure`. Those that are down or lack the resource come last in either direction. */
export function byFullness(rows, measure, isRising, nodeOf = (row) => row) {
  const rankOf = (node) => {
    const share = node.status === 'down' ? NaN : shareOf(node, measure);
    return Number.isNaN(share) ? Number.MAX_VALUE : isRising ? share : -share;
  };
  return rows.map((row) => [rankOf(nodeOf(row)), row]).sort(([a], [b]) => a - b).map(([, row]) => row);
}

/** The nodes by pool and datacenter, in the order of their names. */
export function groupsOf(nodes) {
  const groups = new Map();
  for (const node of nodes) {
    const key = `${node.pool}\n${node.datacenter}`;
    if (!groups.has(key)) {
      groups.set(key, { key, pool: node.pool, datacenter: node.datacenter, nodes: [] });
    }
    groups.get(key).nodes.push(node);
  }
  return [...groups.values()].sort((first, second) => first.key < second.key ? -1 : 1);
}
