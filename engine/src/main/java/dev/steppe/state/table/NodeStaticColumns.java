package dev.steppe.state.table;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import org.jspecify.annotations.Nullable;

/**
 * Columns of one page that do not depend on usage: capacity, class and registration. Copies of the page share them
 * until a node changes, because allocations change much more often than nodes. Written only by the page that created
 * them, in the batch of that page.
 */
final class NodeStaticColumns {
    final int[] capacityCpuMhz;
    final int[] capacityMemoryMb;
    final int[] capacityDiskMb;
    final byte[] eligible;
    final int[] nodeClass;
    final @Nullable NodeRow[] rows;
    final @Nullable String[] ids;
    final long[] hashes;

    NodeStaticColumns() {
        capacityCpuMhz = new int[NodePage.ROWS];
        capacityMemoryMb = new int[NodePage.ROWS];
        capacityDiskMb = new int[NodePage.ROWS];
        eligible = new byte[NodePage.ROWS];
        nodeClass = new int[NodePage.ROWS];
        rows = new NodeRow[NodePage.ROWS];
        ids = new String[NodePage.ROWS];
        hashes = new long[NodePage.ROWS];
    }

    NodeStaticColumns(NodeStaticColumns from) {
        capacityCpuMhz = from.capacityCpuMhz.clone();
        capacityMemoryMb = from.capacityMemoryMb.clone();
        capacityDiskMb = from.capacityDiskMb.clone();
        eligible = from.eligible.clone();
        nodeClass = from.nodeClass.clone();
        rows = from.rows.clone();
        ids = from.ids.clone();
        hashes = from.hashes.clone();
    }

    void put(int place, NodeRow row, int newClass, long hash) {
        Resources capacity = row.node().capacity();
        capacityCpuMhz[place] = capacity.cpuMhz();
        capacityMemoryMb[place] = capacity.memoryMb();
        capacityDiskMb[place] = capacity.diskMb();
        eligible[place] = (byte) (row.isReady() ? 1 : 0);
        nodeClass[place] = newClass;
        rows[place] = row;
        ids[place] = row.node().id();
        hashes[place] = hash;
    }

    void clear(int place) {
        capacityCpuMhz[place] = 0;
        capacityMemoryMb[place] = 0;
        capacityDiskMb[place] = 0;
        eligible[place] = 0;
        nodeClass[place] = 0;
        rows[place] = null;
        ids[place] = null;
        hashes[place] = 0;
    }
}
