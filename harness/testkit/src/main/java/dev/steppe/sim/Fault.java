package dev.steppe.sim;

import dev.steppe.fault.PartitionShape;
import java.util.List;

/**
 * An action that harms a server, its machine or the network. Members are numbered from 1, and {@link #LEADER} is the
 * member that leads at that moment. A fault of a member that is down does nothing, and neither does damage that the
 * {@link FaultBudget} forbids.
 */
public sealed interface Fault {
    /** Stands for the running leader of the highest term. */
    int LEADER = 0;

    /**
     * When a stopped member starts again.
     *
     * @param crashStep it crashes at this disk operation of its recovery, counted from 1; 0 = at none
     */
    record Restart(long afterMs, int crashStep) {}

    /** The process dies; its written data stays in the page cache. */
    record Kill(int member, Restart restart) implements Fault {}

    /** The machine loses some of its unforced sectors. */
    record PowerLoss(int member, Restart restart) implements Fault {}

    /** Several machines lose power at once. */
    record Blackout(List<PowerLoss> losses) implements Fault {}

    /** The process dies in a disk operation, after {@code stepCount} others. */
    record CrashAtDisk(int member, int stepCount) implements Fault {}

    /** A force fails after {@code stepCount} disk operations; its pages are kept or reverted. */
    record FailForce(int member, int stepCount, boolean keepsPages) implements Fault {}

    /** The disk has only {@code freeBytes} left for a while. */
    record FillDisk(int member, long freeBytes, long durationMs) implements Fault {}

    /** The disk does not respond for a while. */
    record SlowDisk(int member, long durationMs) implements Fault {}

    /** After {@code stepCount} disk operations, a force reports success without writing. */
    record LyingDisk(int member, int stepCount) implements Fault {}

    /** The member stops, and a bit of a file flips. */
    record Rot(int member, boolean losesPower, String file, int bitOffset, Restart restart) implements Fault {}

    /** A bit of a file flips while the member runs. */
    record RotUnderfoot(int member, String file, int bitOffset) implements Fault {}

    /** The member stops, and a page of a file is written over another. */
    record Misdirect(int member, boolean losesPower, String file, int fromPage, int toPage, Restart restart)
            implements Fault {}

    /** The machine gets an empty disk. */
    record Wipe(int member, Restart restart) implements Fault {}

    /** Directions of the network are cut and healed; the {@code cuts} number the members from 0. */
    record Partition(PartitionShape shape, List<PartitionShape.Step> cuts) implements Fault {}

    /** The member is cut off in both directions. A leader goes on appending entries that no other member receives. */
    record Isolate(int member, long durationMs) implements Fault {}

    /** One direction of a connection stalls. */
    record Clog(int from, int to, long durationMs) implements Fault {}

    /** A connection breaks. */
    record Sever(int from, int to) implements Fault {}

    /** From now on, some frames arrive with flipped bits. */
    record FlipFrames() implements Fault {}

    /** The process stands still. */
    record Pause(int member, long durationMs) implements Fault {}

    /** The machine stands still, and its monotonic clock too. Nothing reaches it for {@code unreachableMs}. */
    record Suspend(int member, long durationMs, long unreachableMs) implements Fault {}

    /** The thread of the agent with this role stands still. */
    record Stall(int member, String role, long durationMs) implements Fault {}

    /** The machine's clock jumps forward. */
    record JumpClock(int member, long byMs) implements Fault {}
}
