package dev.steppe.raft.node.flight;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/** The recorded events. The recorder reads the fields by name: renaming a field changes the format. */
final class RaftEvents {
    private RaftEvents() {}

    @Name("dev.steppe.raft.Election")
    @Label("Raft election")
    @Description("The member requests votes.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class Election extends Event {
        int memberId;
        long term;
        long electionCount;
    }

    @Name("dev.steppe.raft.Leadership")
    @Label("Raft role or leader changed")
    @Description("The role or the leader changes. A leaderId of -1 means nobody.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class Leadership extends Event {
        int memberId;
        long term;
        int leaderId;
        String role = "";
    }

    @Name("dev.steppe.raft.Latency")
    @Label("Raft latencies of one window")
    @Description("A window of measurements ends. The field 'what' is broadcast or force.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class LatencyWindow extends Event {
        int memberId;
        /** {@code broadcast}: append to quorum; {@code force}: one force of the log. */
        String what = "";

        long count;

        @Timespan
        long p50;

        @Timespan
        long p99;

        @Timespan
        long p999;

        @Timespan
        long max;
    }

    @Name("dev.steppe.raft.DiskFull")
    @Label("No disk space for the log")
    @Description("The disk becomes full, or recovers.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class DiskFull extends Event {
        int memberId;
        boolean isFull;
    }

    @Name("dev.steppe.raft.DiskShort")
    @Label("Little disk space for log and snapshots")
    @Description("Space becomes short, or recovers.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class DiskShort extends Event {
        int memberId;
        boolean isShort;

        @DataAmount
        long freeBytes;

        @DataAmount
        long neededBytes;
    }

    @Name("dev.steppe.raft.UnknownMedium")
    @Label("File system of the log not found, taken for a disk")
    @Description("Java cannot determine the file system of the directory.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class UnknownMedium extends Event {
        int memberId;
    }

    @Name("dev.steppe.raft.Snapshot")
    @Label("Raft snapshot")
    @Description("A snapshot was taken, received, refused for lack of disk space, or has failed.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class Snapshot extends Event {
        int memberId;
        /** {@code taken}, {@code received}, {@code refused} for lack of disk space, or {@code failed}. */
        String what = "";

        long index;
        /** Why the snapshot was refused or has failed; empty for any other event. */
        String reason = "";
    }

    @Name("dev.steppe.raft.SnapshotSent")
    @Label("Progress of a snapshot on its way to another member")
    @Description("A hundredth of a snapshot was sent.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class SnapshotSent extends Event {
        int memberId;
        int toMember;
        long index;
        long sentBytes;
        long totalBytes;
    }

    @Name("dev.steppe.raft.Follower")
    @Label("Progress of a follower as its leader knows it")
    @Description("Once a second for each follower of a leader. A time of -1 was not measured.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class Follower extends Event {
        int memberId;
        int followerId;
        boolean isVoter;
        long matchIndex;
        /** The time since the follower's last message; -1 if there was none. */
        long silentMs;

        /** {@code PROBING}, {@code REPLICATING} or {@code SNAPSHOT}. */
        String feeding = "";

        @DataAmount
        long sentBytes;

        @DataAmount
        long totalBytes;

        /** The median round trip to the follower; -1 while none was measured. */
        long roundTripUs;
    }

    @Name("dev.steppe.raft.ApplyLag")
    @Label("How far the state machine is behind")
    @Description("Once a second.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class ApplyLag extends Event {
        int memberId;
        long commitIndex;
        long appliedIndex;
        long lagMs;
    }

    @Name("dev.steppe.raft.Removed")
    @Label("Server removed from its group")
    @Description("The committed membership omits the member.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class Removed extends Event {
        int memberId;
        long index;
    }

    @Name("dev.steppe.raft.Quarantine")
    @Label("Raft member in quarantine, or healed")
    @Description("Quarantine begins or ends.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class Quarantine extends Event {
        int memberId;
        String state = "";
        String reason = "";
    }

    @Name("dev.steppe.raft.ElectionTimeout")
    @Label("Raft election time-out chosen")
    @Description("The shortest timeout changes.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class ElectionTimeout extends Event {
        int memberId;

        @Timespan
        long shortest;
    }

    @Name("dev.steppe.raft.Membership")
    @Label("Raft membership")
    @Description("A new membership takes effect.")
    @Category({"Steppe", "Raft"})
    @StackTrace(false)
    static final class Membership extends Event {
        int memberId;
        long index;
        String servers = "";
    }
}
