package dev.steppe.model.node;

import dev.steppe.base.Required;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;

/**
 * How a node is to be drained ({@code engine/docs/operate/nodes.md#draining}).
 *
 * @param deadlineMs after this time whatever is left leaves at once; {@link #NO_DEADLINE} or {@link #AT_ONCE}
 * @param ignoresSystemJobs whether allocations of system and sysbatch jobs stay
 * @param meta for people: who drains the node, and why
 */
public record DrainSpec(long deadlineMs, boolean ignoresSystemJobs, SortedMap<String, String> meta) {
    /** The drain waits for as long as it takes. */
    public static final long NO_DEADLINE = 0;
    /** Every allocation leaves now. */
    public static final long AT_ONCE = -1;

    private static final long DEADLINE_MAX_MS = Duration.ofDays(366).toMillis();
    private static final int META_MAX = 64;
    private static final int META_MAX_BYTES = 4_096;

    /** Takes an ordered copy. */
    public DrainSpec {
        meta = Required.map("DrainSpec.meta", meta);
    }

    /** Moves allocations one after the other, and whatever is left after {@code deadline}, which must be above 0. */
    public static DrainSpec within(Duration deadline) {
        Required.value("deadline", deadline);
        if (deadline.isNegative() || deadline.toMillis() == 0) {
            throw new IllegalArgumentException(
                    "a drain within " + deadline + ": give at least 1 ms, or use atOnce() or withoutDeadline()");
        }
        return new DrainSpec(deadline.toMillis(), false, Collections.emptySortedMap());
    }

    /** Moves allocations one after the other, for as long as it takes. */
    public static DrainSpec withoutDeadline() {
        return new DrainSpec(NO_DEADLINE, false, Collections.emptySortedMap());
    }

    /** Moves all allocations now, however many a service can spare. */
    public static DrainSpec atOnce() {
        return new DrainSpec(AT_ONCE, false, Collections.emptySortedMap());
    }

    /** A copy that leaves the allocations of system and sysbatch jobs on the node. */
    public DrainSpec ignoringSystemJobs() {
        return new DrainSpec(deadlineMs, true, meta);
    }

    /** A copy with notes for people. */
    public DrainSpec withMeta(SortedMap<String, String> newMeta) {
        return new DrainSpec(deadlineMs, ignoresSystemJobs, newMeta);
    }

    /** Why no node can be drained like this; empty if one can. */
    public String refusal() {
        if (deadlineMs < AT_ONCE || deadlineMs > DEADLINE_MAX_MS) {
            return "a drain has a deadline of " + deadlineMs + " ms; give 1 to " + DEADLINE_MAX_MS + ", " + NO_DEADLINE
                    + " for none, or " + AT_ONCE + " for at once";
        }
        long metaBytes = 0;
        for (Map.Entry<String, String> entry : meta.entrySet()) {
            metaBytes += entry.getKey().getBytes(StandardCharsets.UTF_8).length;
            metaBytes += entry.getValue().getBytes(StandardCharsets.UTF_8).length;
        }
        return meta.size() > META_MAX || metaBytes > META_MAX_BYTES
                ? "the meta of a drain has " + meta.size() + " entries and " + metaBytes + " bytes; it may have "
                        + META_MAX + " entries and " + META_MAX_BYTES + " bytes"
                : "";
    }
}
