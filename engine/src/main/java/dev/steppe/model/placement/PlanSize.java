package dev.steppe.model.placement;

import dev.steppe.base.Internal;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.placement.Plan.GroupGoal;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Upper bounds for the bytes that a plan takes in the log, without encoding it. Planners and the applier use them to
 * keep entries below the log's limit. The bound of a plan is at most a few percent above its length if it places
 * allocations on many nodes or with many devices. A plan of more than {@link JobRules#ALL_AT_ONCE_NARROW_MAX}
 * placements, which only an all-at-once job has, is measured to the byte in each row.
 */
@Internal
public final class PlanSize {
    /** The bytes of an entry without plans. */
    public static final int ENTRY_BYTES = 64;
    /** The bytes of a row that stops, updates, marks or evicts an allocation. */
    public static final int ROW_BYTES = 32;

    private static final int PLAN_BYTES = 160;
    private static final int PLACE_BYTES = 24;
    /**
     * The additional bytes of a placement that replaces an allocation or runs another version than that of the plan.
     */
    private static final int EXCEPTION_BYTES = 24;

    private static final int FOLLOW_UP_BYTES = 16;
    private static final int GOAL_BYTES = 24;
    /** Flags of a placement that is not plain. */
    private static final int FLAG_BYTES = 3;

    // The lengths of rows in the log.
    private static final int PLACE_ROW_BYTES = 21;
    private static final int STOP_ROW_BYTES = 18;
    /** The flags of a placement that is a canary, is rescheduled or holds anything. */
    private static final int DETAIL_BYTES = 4;

    private PlanSize() {}

    /** The most bytes that {@code plan} adds to an entry. */
    public static long of(Plan plan) {
        long bytes = ofFrame(plan.job(), plan.deployment(), plan.followUps().size());
        if (plan.places().size() > JobRules.ALL_AT_ONCE_NARROW_MAX) {
            return bytes
                    + ofManyPlaces(PlaceColumns.of(plan.places()), plan.basis().jobVersion())
                    + ofManyRows(plan);
        }
        long rowCount = (long) plan.stops().size()
                + plan.updates().size()
                + plan.marks().size()
                + plan.evictions().size();
        bytes += ROW_BYTES * rowCount;
        return bytes + ofPlaces(PlaceColumns.of(plan.places()), plan.basis().jobVersion());
    }

    @SuppressWarnings("ReferenceEquality") // An equal id that is another object is only measured again.
    private static long ofPlaces(PlaceColumns places, long jobVersion) {
        long bytes = 0;
        String group = "";
        long nodeIdBytes = 0;
        for (int row = 0; row < places.size(); row++) {
            if (row == 0 || places.nodeId(row) != places.nodeId(row - 1)) {
                nodeIdBytes = ofNodeId(places.nodeId(row));
            }
            boolean isException = places.previous(row) != null || places.jobVersion(row) != jobVersion;
            bytes += nodeIdBytes + ofPlace(places.held(row), isException);
            if (!places.group(row).equals(group)) {
                group = places.group(row);
                bytes += ofGroup(group);
            }
        }
        return bytes;
    }

    /** An entry has each id and name once, and details for all placements or none. */
    private static long ofManyPlaces(PlaceColumns places, long jobVersion) {
        Set<String> words = new HashSet<>(); // never iterated
        long bytes = (long) PLACE_ROW_BYTES * places.size();
        int plainCount = 0;
        for (int row = 0; row < places.size(); row++) {
            bytes += words.add(places.nodeId(row)) ? ofWord(places.nodeId(row)) : 0;
            bytes += words.add(places.group(row)) ? ofWord(places.group(row)) : 0;
            bytes += places.previous(row) != null || places.jobVersion(row) != jobVersion ? EXCEPTION_BYTES : 0;
            if (!places.held(row).isNone()) {
                bytes += DETAIL_BYTES + ofHeld(places.held(row));
            } else if (places.canary(row) || places.rescheduled(row)) {
                bytes += DETAIL_BYTES;
            } else {
                plainCount++;
            }
        }
        return bytes + (plainCount == places.size() ? 0 : plainCount);
    }

    private static long ofManyRows(Plan plan) {
        long bytes = (long) ROW_BYTES * (plan.updates().size() + plan.marks().size());
        boolean hasFollowUps = plan.stops().stream().anyMatch(stop -> stop.followUp() != 0);
        for (Plan.Stop stop : plan.stops()) {
            bytes += STOP_ROW_BYTES + (hasFollowUps ? number(stop.followUp()) : 0);
        }
        for (Plan.Eviction eviction : plan.evictions()) {
            bytes += number(eviction.id().term()) + number(eviction.id().sequence()) + number(eviction.place());
        }
        return bytes;
    }

    /**
     * In a plan of more than {@link JobRules#ALL_AT_ONCE_NARROW_MAX} placements: the bytes of a placement that stops
     * and replaces an allocation, without the id of its node and the name of its group.
     */
    public static long ofReplacement(Held held) {
        long bytes = (long) PLACE_ROW_BYTES + EXCEPTION_BYTES + STOP_ROW_BYTES;
        return held.isNone() ? bytes : bytes + DETAIL_BYTES + ofHeld(held);
    }

    /** The most bytes of the id of a node or the name of a group, which an entry stores once. */
    public static long ofWord(String word) {
        return 1 + text(word);
    }

    /** The most bytes of a plan besides those of its allocations. */
    public static long ofFrame(JobKey job, Plan.DeploymentChange deployment, int followUpCount) {
        long bytes = PLAN_BYTES + text(job.namespace()) + text(job.id()) + (long) FOLLOW_UP_BYTES * followUpCount;
        return bytes + ofGoals(deployment.create()) + ofGoals(deployment.adjust());
    }

    private static long ofGoals(List<GroupGoal> goals) {
        long bytes = 0;
        for (GroupGoal goal : goals) {
            bytes += GOAL_BYTES + text(goal.group());
        }
        return bytes;
    }

    /** The bytes of the id of a placement's node. */
    public static long ofNodeId(String nodeId) {
        return text(nodeId);
    }

    /**
     * The most bytes of a placement without the id of its node and the name of its group.
     *
     * @param isException whether it replaces an allocation, or runs another version than that of the plan
     */
    public static long ofPlace(Held held, boolean isException) {
        long bytes = (long) PLACE_BYTES + FLAG_BYTES + (isException ? EXCEPTION_BYTES : 0);
        return held.isNone() ? bytes : bytes + ofHeld(held);
    }

    /** The most bytes of the name of a group, which an entry stores once. */
    public static long ofGroup(String group) {
        return ofWord(group);
    }

    private static long ofAmounts(NamedAmounts amounts) {
        long bytes = number(amounts.size());
        for (int i = 0; i < amounts.size(); i++) {
            bytes += text(amounts.nameAt(i)) + number(amounts.amountAt(i));
        }
        return bytes;
    }

    private static long ofHeld(Held held) {
        long bytes = number(held.ports().size())
                + number(held.cores().size())
                + number(held.devices().size())
                + number(held.memoryMaxMb())
                + (held.hasAmounts() ? 1 + ofAmounts(held.amounts()) + ofAmounts(held.limits()) : 0);
        for (Held.Port port : held.ports()) {
            bytes += text(port.label()) + number(port.number()) + number(port.to()) + text(port.address()) + 1;
        }
        for (int core : held.cores()) {
            bytes += number(core);
        }
        for (Held.Device device : held.devices()) {
            bytes += text(device.task())
                    + text(device.group())
                    + number(device.instances().size())
                    + number(device.thousandths());
            for (int i = 0; i < device.instances().size(); i++) {
                bytes += text(device.instances().get(i));
            }
        }
        return bytes;
    }

    /** The length of a text in UTF-8, with its own length in front. */
    private static long text(String value) {
        int bytes = value.length();
        for (int i = 0; i < value.length(); i++) {
            char letter = value.charAt(i);
            if (letter >= 0x80) {
                bytes += letter < 0x800 ? 1 : 2;
            }
        }
        return number(bytes) + bytes;
    }

    /** The length of a number with seven bits a byte, one of them for the sign. */
    private static long number(long value) {
        long zigzag = value << 1 ^ value >> 63;
        int bitCount = Long.SIZE - Long.numberOfLeadingZeros(zigzag | 1);
        return (bitCount + 6L) / 7;
    }
}
