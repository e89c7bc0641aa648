package dev.steppe.meter;

/** Processor time of some threads, and the bytes that they allocated. */
public record Usage(long cpuNs, long allocatedBytes) {
    public static final Usage NONE = new Usage(0, 0);

    /** The sum of both usages. */
    public Usage plus(Usage other) {
        return new Usage(cpuNs + other.cpuNs, allocatedBytes + other.allocatedBytes);
    }

    /** Never negative: a thread that has just ended reads as -1. */
    public Usage since(Usage start) {
        return new Usage(Math.max(0, cpuNs - start.cpuNs), Math.max(0, allocatedBytes - start.allocatedBytes));
    }
}
