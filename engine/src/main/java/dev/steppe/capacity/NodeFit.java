package dev.steppe.capacity;

import dev.steppe.model.job.Resources;

/**
 * Checks whether requested resources fit the free capacity of a node
 * ({@code engine/docs/reference/feasibility.md#what-must-fit}). The result is an int code, so that a scan over
 * thousands of nodes allocates nothing. Stateless, any thread.
 */
public final class NodeFit {
    /** Everything fits. */
    public static final int FITS = 0;

    /** CPU is the first insufficient dimension. */
    static final int SHORT_OF_CPU = 1;

    /** CPU fits, memory is insufficient. */
    static final int SHORT_OF_MEMORY = 2;

    /** CPU and memory fit, disk is insufficient. */
    static final int SHORT_OF_DISK = 3;

    private NodeFit() {}

    /**
     * {@link #FITS}, or the first insufficient dimension in the order CPU, memory, disk. Free amounts may be negative
     * (a node whose capacity was reduced below its allocations): then nothing fits, not even a request of 0.
     */
    public static int check(int freeCpuMhz, int freeMemoryMb, int freeDiskMb, Resources requested) {
        return check(
                freeCpuMhz, freeMemoryMb, freeDiskMb, requested.cpuMhz(), requested.memoryMb(), requested.diskMb());
    }

    /** Checks amounts that are passed separately; the requested amounts must be 0 or more. */
    public static int check(
            int freeCpuMhz,
            int freeMemoryMb,
            int freeDiskMb,
            int requestedCpuMhz,
            int requestedMemoryMb,
            int requestedDiskMb) {
        if (requestedCpuMhz > freeCpuMhz) {
            return SHORT_OF_CPU;
        }
        if (requestedMemoryMb > freeMemoryMb) {
            return SHORT_OF_MEMORY;
        }
        return requestedDiskMb > freeDiskMb ? SHORT_OF_DISK : FITS;
    }

    /** The dimension of {@code code}; rejects {@link #FITS} and unknown codes. */
    public static Dimension dimension(int code) {
        return switch (code) {
            case SHORT_OF_CPU -> Dimension.CPU;
            case SHORT_OF_MEMORY -> Dimension.MEMORY;
            case SHORT_OF_DISK -> Dimension.DISK;
            default -> throw new IllegalArgumentException("not a shortage: " + code);
        };
    }
}
