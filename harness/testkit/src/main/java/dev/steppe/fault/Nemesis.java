package dev.steppe.fault;

/**
 * A kind of fault that can be injected into a group. A run enables some of them; {@link #weight} is their relative
 * frequency.
 */
public enum Nemesis {
    /** A process dies; its written data stays in the machine's page cache. */
    KILL(4),
    /** A machine loses power; some of the unforced sectors survive. */
    POWER_LOSS(4),
    /** All machines lose power at once. */
    POWER_LOSS_EVERYWHERE(1),
    /** A process dies during one of its next disk operations. */
    CRASH_AT_DISK_STEP(4),
    /** One of the next forces fails. */
    FAILED_FORCE(1),
    /** A disk is full for a while. */
    FULL_DISK(2),
    /** A disk does not respond for a while. */
    SLOW_DISK(2),
    /** One of the next forces reports success without writing the data. */
    LYING_DISK(1),
    /** A bit on a stopped member's disk flips. */
    ROT(1),
    /** A page on a stopped member's disk is written to another place as well. */
    MISDIRECTED_WRITE(1),
    /** The network is partitioned, in one of the shapes of {@link PartitionShape}. */
    PARTITION(6),
    /** One direction of a connection stalls for up to five seconds. */
    CLOG(2),
    /** A connection breaks. */
    SEVER(2),
    /** A process is paused for up to a minute. */
    PAUSE(3),
    /** One thread of a process is paused for up to three seconds. */
    STALL(3),
    /** A bit in the mapped log of a running member flips. */
    ROT_UNDERFOOT(4),
    /** From now on, some frames arrive with a few flipped bits. */
    FLIPPED_FRAMES(1),
    /** A machine's clock jumps forward, as after a suspension. */
    CLOCK_JUMP(2),
    /** A machine gets a new, empty disk and keeps its id. */
    WIPE(2);

    private final int weight;

    Nemesis(int weight) {
        this.weight = weight;
    }

    /** Whether it also applies to groups without an operator. */
    boolean isSteady() {
        return compareTo(STALL) <= 0;
    }

    /** The frequency relative to the other enabled faults. */
    public int weight() {
        return weight;
    }
}
