package dev.steppe.model.job;

/**
 * Amounts of CPU, memory and disk; exact integers, never negative.
 *
 * @param cpuMhz CPU shares in MHz. A node has the number of its cores times their clock rate: 20,000 for 8 cores of
 *     2,500 MHz, of which a task that requests 1,250 may use half a core. Reserved cores are deducted from the same
 *     amount, {@code Equipment.Cores.coreMhz} each
 * @param memoryMb memory in MiB
 * @param diskMb disk in MiB
 */
public record Resources(int cpuMhz, int memoryMb, int diskMb) {
    /** Zero in every dimension. */
    public static final Resources NONE = new Resources(0, 0, 0);
    /** More than any node has, in every dimension. */
    public static final Resources MAX = new Resources(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

    private static final int MHZ_PER_CORE = 1_000;
    private static final int MIB_PER_GIB = 1_024;

    /** Refuses negative amounts. */
    public Resources {
        if (cpuMhz < 0 || memoryMb < 0 || diskMb < 0) {
            throw new IllegalArgumentException(
                    "resources must not be negative: cpu " + cpuMhz + ", memory " + memoryMb + ", disk " + diskMb);
        }
    }

    /**
     * CPU for that many cores, such as 0.5, without memory and disk: {@code Resources.cores(4).memoryGib(16)}. A core
     * counts as 1,000 MHz, whatever its clock rate. Use it for nodes and tasks alike, or for neither: a node that is
     * registered with its real clock rate gives tasks measured in cores less than they mean.
     */
    public static Resources cores(double count) {
        return new Resources(rounded(count * MHZ_PER_CORE), 0, 0);
    }

    /** A copy with this much memory, in MiB. */
    public Resources memoryMib(int mib) {
        return new Resources(cpuMhz, mib, diskMb);
    }

    /** A copy with this much memory, in GiB, such as 0.5. */
    public Resources memoryGib(double gib) {
        return memoryMib(rounded(gib * MIB_PER_GIB));
    }

    /** A copy with this much disk, in GiB. */
    public Resources diskGib(double gib) {
        return new Resources(cpuMhz, memoryMb, rounded(gib * MIB_PER_GIB));
    }

    private static int rounded(double amount) {
        if (!(amount >= 0 && amount <= Integer.MAX_VALUE)) { // also refuses NaN
            throw new IllegalArgumentException("an amount must be 0 to " + Integer.MAX_VALUE + ": " + amount);
        }
        return (int) Math.round(amount);
    }

    /** The sum; throws on overflow. */
    public Resources plus(Resources other) {
        return new Resources(
                Math.addExact(cpuMhz, other.cpuMhz),
                Math.addExact(memoryMb, other.memoryMb),
                Math.addExact(diskMb, other.diskMb));
    }

    /** The smaller amount in each dimension. */
    public Resources min(Resources other) {
        return new Resources(
                Math.min(cpuMhz, other.cpuMhz), Math.min(memoryMb, other.memoryMb), Math.min(diskMb, other.diskMb));
    }

    /** The larger amount in each dimension. */
    public Resources max(Resources other) {
        return new Resources(
                Math.max(cpuMhz, other.cpuMhz), Math.max(memoryMb, other.memoryMb), Math.max(diskMb, other.diskMb));
    }

    /** Whether this is at least {@code other} in every dimension. */
    public boolean covers(Resources other) {
        return cpuMhz >= other.cpuMhz && memoryMb >= other.memoryMb && diskMb >= other.diskMb;
    }

    /** A copy with another amount of CPU. */
    public Resources withCpuMhz(int newCpuMhz) {
        return new Resources(newCpuMhz, memoryMb, diskMb);
    }
}
