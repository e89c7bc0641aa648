package dev.steppe.state.table;

/**
 * Columns of the node table, by ordinal from 0, so that placement can scan nodes without reading rows. Pages are
 * primitive arrays of {@link #PAGE_ROWS} rows, shared between views until one of their rows changes; callers must not
 * write them.
 */
public interface NodeColumns {
    /** Rows in a page; a power of two. */
    int PAGE_ROWS = 256;

    /** log2 of {@link #PAGE_ROWS}. */
    int PAGE_SHIFT = 8;

    /** Number of ordinals, all of which have a node. */
    int nodeCount();

    /** Page {@code ordinal >> PAGE_SHIFT}; the row in it is {@code ordinal & (PAGE_ROWS - 1)}. */
    Page page(int pageIndex);

    /** Which nodes the latest batches wrote. */
    default NodeChanges changes() {
        return NodeChanges.UNKNOWN;
    }

    /** One page. All arrays have {@link #PAGE_ROWS} elements and must not be written. */
    interface Page {
        /** Capacity less the resources of live allocations, MHz; negative if the capacity was reduced below them. */
        int[] freeCpuMhz();

        /** One element of {@link #freeCpuMhz()}. Cheaper for few nodes: a page may have to assemble the column. */
        default int freeCpuMhz(int place) {
            return freeCpuMhz()[place];
        }

        /** Memory capacity less the memory of live allocations, MiB; may be negative like {@link #freeCpuMhz()}. */
        int[] freeMemoryMb();

        /** One element of {@link #freeMemoryMb()}. */
        default int freeMemoryMb(int place) {
            return freeMemoryMb()[place];
        }

        /** Disk capacity less the disk of live allocations, MiB; may be negative like {@link #freeCpuMhz()}. */
        int[] freeDiskMb();

        /** One element of {@link #freeDiskMb()}. */
        default int freeDiskMb(int place) {
            return freeDiskMb()[place];
        }

        /** Capacity, MHz. */
        int[] capacityCpuMhz();

        /** Capacity, MiB. */
        int[] capacityMemoryMb();

        /** Capacity, MiB. */
        int[] capacityDiskMb();

        /** 1 = accepts new allocations, 0 = does not. */
        byte[] eligible();

        /** Number of the node's computed class, see {@link NodeClass}; numbers are assigned in order of appearance. */
        int[] nodeClass();

        /**
         * A token for the usage of the node at {@code place}. Its identity changes as soon as an allocation is added or
         * removed, or an allocation that was shutting down has ended.
         */
        Object live(int place);
    }
}
