package dev.steppe.fault;

import java.util.Locale;

/** An event that a run should produce at least once: a fault, or a code path that only a fault leads to. */
public enum CoverageMark {
    /** A client learned that its command was applied. */
    COMMAND_ACKNOWLEDGED,
    /** A client learned that its command will never be applied. */
    COMMAND_LOST,
    /** A leadership ended before the outcome of a client's command was known. */
    COMMAND_UNKNOWN,
    /** A client's command was rejected because a disk or queue was full. */
    COMMAND_REFUSED,
    /** A client opened a session. */
    SESSION_OPENED,
    /** A client repeated a command of its session. */
    COMMAND_REPEATED,
    /** A command of a session was committed a second time and not applied again. */
    COMMAND_DUPLICATE,
    /** A command belonged to an expired session. */
    SESSION_EXPIRED,
    /** A linearizable read was answered. */
    READ_ANSWERED,
    /** A linearizable read was accepted and then failed. */
    READ_REFUSED,
    /** A leader was elected. */
    LEADER_ELECTED,
    /** A follower truncated entries that conflicted with a leader's. */
    CONFLICT_CUT,
    /** A leader applied a command before its commit, and then committed it. */
    SPECULATION_COMMITTED,
    /** The next leader committed such a command. */
    SPECULATION_OUTLIVED_TERM,
    /** The next leader replaced such a command. */
    SPECULATION_ROLLED_BACK,
    /** A member compacted its log after a snapshot of its own. */
    LOG_COMPACTED,
    /** A state machine restored a snapshot. */
    SNAPSHOT_RESTORED,
    /** A leader's snapshot replaced a follower's log. */
    SNAPSHOT_INSTALLED,
    /** A leader refilled a damaged member, which votes and counts again. */
    QUARANTINE_HEALED,
    /** A process died between two duty cycles; the machine kept running. */
    PROCESS_KILLED,
    /** A process died during a disk operation. */
    CRASHED_AT_DISK_STEP,
    /** A process died during recovery. */
    CRASHED_IN_RECOVERY,
    /** A machine lost power. */
    POWER_LOST,
    /** All machines lost power at once. */
    POWER_LOST_EVERYWHERE,
    /** Recovery truncated a batch that was torn by power loss. */
    TORN_TAIL_CUT,
    /** A page reached the disk before it was forced. */
    WRITTEN_BACK,
    /** A force failed, and the log was closed. */
    FORCE_FAILED,
    /** A disk was full. */
    DISK_FULL,
    /** A member accepted commands again after its disk had been full. */
    DISK_FULL_RESUMED,
    /** A disk was slow. */
    DISK_SLOW,
    /** A force reported success without writing the data to the disk. */
    DISK_LIED,
    /** A bit of a file was flipped. */
    ROT,
    /** A page of a file was written to another place as well. */
    MISDIRECTED,
    /** Recovery found damage in a directory. */
    DAMAGE_FOUND,
    /** A process was paused and resumed. */
    PAUSED,
    /** One agent was paused while the others of its process continued. */
    STALLED,
    /** A member's clock ran faster or slower than simulated time. */
    CLOCK_DRIFTED,
    /** One member was isolated. */
    PARTITION_ISOLATE_ONE,
    /** The network was split into two parts. */
    PARTITION_HALVES,
    /** Two parts were connected through one member only. */
    PARTITION_BRIDGE,
    /** Each member was connected to its two neighbours only. */
    PARTITION_RING,
    /** Some members were connected in one direction only. */
    PARTITION_ASYMMETRIC,
    /** A partition appeared and disappeared repeatedly. */
    PARTITION_FLAPPING,
    /** Members were isolated one by one and reconnected in another order. */
    PARTITION_SWIZZLE,
    /** One direction of a connection stalled for up to five seconds. */
    CLOGGED,
    /** A connection broke with messages in flight. */
    SEVERED,
    /** A packet was lost. */
    PACKET_LOST,
    /** A packet arrived twice. */
    PACKET_COPIED,
    /** An old packet was sent again. */
    PACKET_REPLAYED,
    /** A packet was lost because too many were in flight. */
    PACKET_OVERFLOWED,
    /** A bit in the log of a running member was flipped. */
    ROT_UNDERFOOT,
    /** Bits of a frame were flipped in transit; the receiver detected it by the checksum and closed the connection. */
    FRAME_FLIPPED,
    /** A machine's clock jumped forward. */
    CLOCK_JUMPED,
    /** A read was answered by lease in a group whose clocks drift no further than configured. */
    LEASE_READ,
    /** A read was answered by lease in a group whose clocks drift further than configured. */
    LEASE_DOUBTED,
    /** A leader appended a membership change. */
    MEMBERSHIP_APPENDED,
    /** An uncommitted membership was truncated. */
    MEMBERSHIP_CUT,
    /** A server became a learner. */
    LEARNER_ADDED,
    /** A learner became a voter. */
    VOTER_PROMOTED,
    /** A voter became a learner. */
    VOTER_DEMOTED,
    /** A server was removed. */
    MEMBER_REMOVED,
    /** A leader was removed or demoted. */
    LEADER_REMOVED,
    /** A membership change was rejected. */
    CHANGE_REFUSED,
    /** A leadership ended before the outcome of its membership change was known. */
    CHANGE_UNKNOWN,
    /** The number of voters was even. */
    VOTERS_EVEN,
    /** A group that had been larger had a single voter. */
    VOTERS_ONE,
    /** A removed server asked for votes. */
    REMOVED_CAMPAIGNED,
    /** A voter sent messages under its old id after its disk had been replaced by an empty one. */
    WIPED_SPOKE,
    /** A removed server became a learner again, with its old data. */
    CAME_BACK,
    /** A removed server became a learner again, with an empty disk. */
    CAME_BACK_EMPTY,
    /** A leader transferred its leadership. */
    TRANSFER_DONE,
    /** A leadership transfer timed out or was aborted. */
    TRANSFER_FAILED,
    /** A leader rejected a request to transfer its leadership. */
    TRANSFER_REFUSED,
    /** A leader deferred a proposal because of a leadership transfer. */
    TRANSFER_HELD_OFF,
    /** The target of a leadership transfer died immediately. */
    TRANSFER_TARGET_DIED,
    /** A server restarted with other limits. */
    LIMITS_CHANGED,
    /** A server restarted with other time-outs. */
    TIMES_CHANGED,
    /** A machine was suspended: its processes and its monotonic clock stopped. */
    SUSPENDED,
    /** A member compacted its log because its disk was nearly full. */
    DISK_FREED,
    /** A server restarted at another address. */
    ADDRESS_CHANGED,
    /** After the fault phase a random majority was healed and converged. */
    CORE_CONVERGED;

    /** The name in reports: lower case, with hyphens. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
