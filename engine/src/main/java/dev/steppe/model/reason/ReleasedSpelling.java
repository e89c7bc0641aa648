package dev.steppe.model.reason;

import dev.steppe.base.Internal;
import dev.steppe.base.Invariant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How the releases up to apply level 4 spelled each reason, with one table for each place that held it. Their bytes,
 * the state's hash and the strings of released records have these spellings, so <b>no row is ever changed or added</b>.
 * To reword a reason, change its {@link ReasonCode}. Immutable.
 *
 * <p>Every text can be parsed, and spelling the result gives the same text again. The first row that matches decides.
 */
@Internal
public final class ReleasedSpelling {
    /** The description of a stopped allocation. */
    public static final ReleasedSpelling STOP = new Rows()
            .row(ReasonCode.NOT_NEEDED, "not needed")
            .row(ReasonCode.NODE_LOST, "its node is down")
            .row(ReasonCode.UPDATED, "replaced by another version")
            .row(ReasonCode.DRAINED, "its node is drained")
            .row(ReasonCode.MOVED, "it is moved to another node")
            .row(ReasonCode.STOP_REQUESTED, "its stop was requested")
            .row(ReasonCode.RESCHEDULED, "replaced because it failed")
            .row(ReasonCode.CANARY_GIVEN_UP, "a canary of a version that is given up")
            .row(ReasonCode.RECONNECTED, "another one of its name goes on")
            .row(ReasonCode.PURGED, "the job is gone")
            .row(ReasonCode.MEMBER_LOST, "its job has lost an allocation, and restarts all at once")
            .row(ReasonCode.PREEMPTED, "makes room for a more important one")
            .row(ReasonCode.NODE_SHRUNK, "its node no longer has room for it")
            .row(ReasonCode.TIME_LIMIT, "time-limit")
            .row(ReasonCode.INTERRUPTED, "interrupted")
            .row(ReasonCode.ABANDONED, "abandoned")
            .row(ReasonCode.AFTER_SUCCESS, "after-success")
            .row(ReasonCode.HUNG, "hung")
            .row(ReasonCode.MOVE_GIVEN_UP, "move-given-up")
            .keys();

    /** The missing resources of a blockage. */
    public static final ReleasedSpelling MISSING = new Rows()
            .row(ReasonCode.TIME_LIMIT_KEPT, "a higher time limit would delay a job ahead in the queue")
            .keys();

    /** The description of a deployment. */
    public static final ReleasedSpelling DEPLOYMENT = new Rows()
            .row(ReasonCode.UNHEALTHY, "an allocation is unhealthy")
            .row(ReasonCode.PROGRESS_DEADLINE, "no progress within the progress deadline")
            .row(ReasonCode.ROLLOUT_STALLED, "no progress anywhere in the rollout within the stall time")
            .row(ReasonCode.PEER_FAILED, "another region failed")
            .row(ReasonCode.BY_OPERATOR, "an operator said so")
            .row(ReasonCode.SUPERSEDED, "a newer version was submitted")
            .row(ReasonCode.JOB_STOPPED, "the job was stopped")
            .row(ReasonCode.REGISTRATION_ABORTED, "its registration was aborted")
            .row(ReasonCode.ROLLING_BACK, "{cause}; rolling back to version {version}")
            .row(ReasonCode.NO_STABLE_VERSION, "{cause}; not rolling back: no version is stable")
            .row(ReasonCode.STABLE_VERSION_SAME, "{cause}; not rolling back: version {version} has the same spec")
            .row(ReasonCode.VERSION_STAGED, "{cause}; not rolling back: version {version} waits to be run")
            .row(ReasonCode.FAILED_BY_REGION, "{cause}: said by {region}")
            .row(ReasonCode.WITH_DETAIL, "{cause}: {detail}")
            .row(ReasonCode.CANCELLED_BY_REGION, "{cause}; said by {region}")
            .keys();

    /** The keys of a failure's infeasible nodes. A constraint is read as plain text, since nothing marks it. */
    public static final ReleasedSpelling FILTERED = new Rows()
            .row(ReasonCode.OTHER_DATACENTER, "datacenter")
            .row(ReasonCode.OTHER_NODE_POOL, "node pool")
            .row(ReasonCode.MISSING_DRIVERS, "missing drivers")
            .row(ReasonCode.MISSING_DEVICES, "missing devices")
            .row(ReasonCode.MISSING_NETWORK, "missing network")
            .row(ReasonCode.NETWORK_UNUSABLE, "missing network {mode}: {obstacle}")
            .row(ReasonCode.MISSING_HOST_NETWORK, "missing host network {network} for port {label}")
            .row(ReasonCode.CHECK_THREW, "feasibility check {check} threw {exception}")
            .row(ReasonCode.MISSING_HOST_VOLUMES, "missing compatible host volumes")
            .row(ReasonCode.CSI_VOLUME_UNKNOWN, "CSI volume {volume} not found")
            .row(ReasonCode.CSI_VOLUME_UNREACHABLE, "CSI volume {volume} cannot be reached from the node's topology")
            .row(ReasonCode.CSI_READERS_USED_UP, "CSI volume {volume} takes no more readers")
            .row(ReasonCode.CSI_WRITERS_USED_UP, "CSI volume {volume} takes no more writers")
            .row(ReasonCode.CSI_CLAIM_STALE, "CSI volume {volume} waits for the claim of an allocation that is gone")
            .row(ReasonCode.CSI_OTHER_WRITER, "CSI volume {volume} is written by job {job}")
            .row(ReasonCode.CSI_PLUGIN_MISSING, "CSI plugin {plugin} is missing")
            .row(ReasonCode.CSI_PLUGIN_UNHEALTHY, "CSI plugin {plugin} is unhealthy")
            .row(ReasonCode.CSI_PLUGIN_FULL, "CSI plugin {plugin} has its most volumes, {limit}")
            .row(ReasonCode.DISTINCT_HOSTS, "distinct_hosts")
            .row(ReasonCode.PROPERTY_LIMIT_INVALID, "distinct_property: {property} allows {limit}, which is no number")
            .row(ReasonCode.PROPERTY_MISSING, "distinct_property: {property} is missing")
            .row(ReasonCode.PROPERTY_USED_UP, "distinct_property: {property}={value} used by {count}")
            .row(ReasonCode.TOPOLOGY_MISSING, "topology: {attribute} is missing")
            .row(ReasonCode.TOPOLOGY_UNSUITABLE, "topology: {attribute} has no value that suits the gang")
            .row(ReasonCode.TOPOLOGY_NOT_NEEDED, "topology: {attribute} has a value that is not needed")
            .row(ReasonCode.TOPOLOGY_NOT_TRIED, "topology: {attribute} is not {value}, which is being tried")
            .row(ReasonCode.TOPOLOGY_NOT_CHOSEN, "topology: {attribute} is not {value}, which the gang has chosen")
            .row(
                    ReasonCode.TOPOLOGY_NOT_OF_MEMBERS,
                    "topology: {attribute} is not {value}, where the other members run")
            .row(ReasonCode.TOPOLOGY_NOT_ROOMIEST, "topology: {attribute} is not {value}, which has the most room")
            .row(ReasonCode.OTHER_REASONS, "other reasons")
            .row(ReasonCode.PLANNING_THREW, "planning threw {exception}")
            .row(
                    ReasonCode.GANG_PLAN_TOO_LONG,
                    "the plan may take {bytes} bytes of the log, and an entry has room for {limit};"
                            + " ask for fewer allocations, or leave out AllAtOnce")
            .row(
                    ReasonCode.PLAN_TOO_LONG,
                    "the plan may take {bytes} bytes of the log, and an entry has room for {limit}")
            .row(ReasonCode.TEXT, "{text}")
            .row(ReasonCode.CONSTRAINT, "{constraint}")
            .sentences();

    /** The detail of a quota's shortage. */
    public static final ReleasedSpelling QUOTA = new Rows()
            .row(ReasonCode.QUOTA_EXHAUSTED, "{dimension} exhausted ({needed} needed > {limit} limit)")
            .row(ReasonCode.QUOTA_NEEDS_MEMORY_LIMIT, "memory_max exhausted (a task has no memory limit)")
            .sentences();

    private static final ReleasedSpelling GATE = new Rows()
            .row(ReasonCode.GATE_RELEASE, "its release")
            .row(ReasonCode.GATE_SUCCESS, "the success of job {job}")
            .row(ReasonCode.GATE_END, "the end of job {job}")
            .row(ReasonCode.GATE_MORE, "{count} more")
            .sentences();

    private static final ReleasedSpelling PART = new Rows()
            .row(ReasonCode.DEVICES_IN_USE, "devices: no devices match request")
            .row(ReasonCode.ALLOCATIONS_MAX, "max allocation exceeded")
            .row(ReasonCode.PORT_INVALID, "network: invalid port {label}={port}")
            .row(ReasonCode.ADDRESS_MISSING, "network: no address called {alias}")
            .row(ReasonCode.PORT_TAKEN, "network: reserved port collision {label}={port}")
            .row(ReasonCode.DYNAMIC_PORTS_USED_UP, "network: no free dynamic port")
            .row(ReasonCode.RESOURCE, "{name}")
            .sentences();

    private static final ReleasedSpelling SHORTAGE = new Rows()
            .row(ReasonCode.STILL_HELD, "{cause}, still held by an allocation that is shutting down", PART)
            .rowsOf(PART)
            .sentences();

    /** The keys of a failure's exhausted nodes. */
    public static final ReleasedSpelling EXHAUSTED = new Rows()
            .row(ReasonCode.ROOM_GRANTED, "granted to a job ahead in the queue")
            .row(ReasonCode.ROOM_RESERVED, "reserved for a job ahead in the queue")
            .row(ReasonCode.ROOM_HELD_FOR_MOVES, "held for queued moves")
            .row(ReasonCode.ACCOUNT_CLAIMED, "the rest is kept for a job ahead in the queue")
            .row(ReasonCode.TIME_LIMIT_KEPT, "a higher time limit would delay a job ahead in the queue")
            .row(ReasonCode.LIMIT, "limit {name}")
            .row(ReasonCode.QUOTA, "quota {quota}: {cause}", QUOTA)
            .row(ReasonCode.GATED, "waits for {cause}", GATE)
            .rowsOf(SHORTAGE)
            .sentences();

    private static final ReleasedSpelling QUOTED_STOP = new Rows()
            .row(ReasonCode.TIME_LIMIT, "it ran as long as max_run_duration allows")
            .row(ReasonCode.INTERRUPTED, "its client has ended it early")
            .row(ReasonCode.ABANDONED, "its worker no longer has it")
            .row(ReasonCode.AFTER_SUCCESS, "stopped after it had succeeded")
            .row(ReasonCode.HUNG, "it did not end when it was stopped at its time limit")
            .row(ReasonCode.MOVE_GIVEN_UP, "its move was given up")
            .rowsOf(STOP)
            .sentences();

    private static final ReleasedSpelling TARGET = new Rows()
            .row(ReasonCode.TARGET_UNKNOWN, "it does not exist")
            .row(ReasonCode.TARGET_NOT_READY, "it takes no allocations")
            .rowsOf(FILTERED)
            .rowsOf(SHORTAGE)
            .sentences();

    /** The message of a run's outcome. */
    public static final ReleasedSpelling OUTCOME = new Rows()
            .row(ReasonCode.RUN_CANCELED, "it was canceled, because job {job} did not succeed")
            .row(ReasonCode.RUN_STOPPED, "it was stopped before it had succeeded")
            .row(ReasonCode.RUN_REMOVED, "it was removed before it had ended")
            .row(ReasonCode.RUN_FOUND_NO_NODE, "no node has done its work")
            .row(ReasonCode.RUN_DRAINED, "a drain has ended {name}")
            .row(ReasonCode.RUN_LOST, "{name} was lost as often as max_losses allows")
            .row(ReasonCode.RUN_HUNG, "{name} has timed out, and did not end when it was stopped")
            .row(ReasonCode.RUN_FAILED, "{name} has ended as {outcome}")
            .sentences();

    /** The reason of a move. */
    public static final ReleasedSpelling MOVE = new Rows()
            .row(ReasonCode.ALLOCATION_ENDED, "the allocation has ended")
            .row(ReasonCode.ALLOCATION_ENDING, "it has ended, or is about to")
            .row(ReasonCode.ALREADY_MOVING, "it is being moved")
            .row(ReasonCode.ON_EVERY_NODE, "its job runs on every node")
            .row(ReasonCode.UPDATE_UNFINISHED, "an update of its job is not finished")
            .row(ReasonCode.JOB_HELD, "its job is held, and would start no successor")
            .row(ReasonCode.NOT_MIGRATABLE, "only services whose migrate limits allow it are rebalanced")
            .row(ReasonCode.SOURCE_NOT_READY, "its node is not ready")
            .row(ReasonCode.NOT_RECONNECTED, "it has not reconnected yet")
            .row(ReasonCode.MOVE_CANCELED, "it was canceled")
            .row(ReasonCode.TARGET_HALTED, "moves to node {node} are halted: {count} have failed in a row")
            .row(ReasonCode.TARGET_REFUSES, "node {node} refuses it ({cause})", TARGET)
            .row(ReasonCode.TARGET_RESERVED, "node {node} is reserved for job {job}")
            .row(ReasonCode.TARGET_NEEDED_EARLIER, "earlier moves need the room on node {node}")
            .row(ReasonCode.TARGET_NOT_LEFT, "another move has to leave node {node} first")
            .row(ReasonCode.TARGET_SHUTTING_DOWN, "allocations on node {node} have to end first")
            .row(ReasonCode.TARGET_PROMISED, "the room on node {node} or in its quota is promised to others")
            .row(ReasonCode.SIBLING_MOVES_FIRST, "another move of its job has to be made first")
            .row(ReasonCode.ACCOUNT_USED_BY_MOVES, "other moves use the rest of its quota or limit")
            .row(
                    ReasonCode.OUTAGE_NOT_ALLOWED,
                    "it would stop the only allocation of its group; plan again and allow outages")
            .row(ReasonCode.NO_HEALTHY_SIBLING, "no other allocation of its group is healthy")
            .row(ReasonCode.MOVE_PLANNING_THREW, "it cannot be planned: {exception}")
            .row(ReasonCode.SUCCESSOR_LEAVING, "its successor has to leave node {node}")
            .row(ReasonCode.SUCCESSOR_STOPPED, "its successor was stopped: {cause}", QUOTED_STOP)
            .row(ReasonCode.SUCCESSOR_LOST, "its successor was lost with its node")
            .row(ReasonCode.SUCCESSOR_EVICTED, "its successor was evicted")
            .row(ReasonCode.SUCCESSOR_FAILED, "its successor has failed")
            .row(ReasonCode.SUCCESSOR_ENDED, "its successor has ended")
            .row(ReasonCode.SUCCESSOR_FAILED_WITH, "its successor has failed: {message}")
            .row(ReasonCode.SUCCESSOR_ENDED_WITH, "its successor has ended: {message}")
            .row(ReasonCode.SUCCESSOR_UNHEALTHY, "its successor is unhealthy")
            .row(ReasonCode.SUCCESSOR_LATE, "its successor was not healthy within the healthy_deadline")
            .sentences();

    private final Map<ReasonCode, Row> byCode = new HashMap<>(); // look-up only
    private final Map<String, CodedReason> byText = new HashMap<>(); // look-up only
    private final List<Row> rows = new ArrayList<>();
    private final List<Row> patterns = new ArrayList<>();
    private final boolean isKey;

    /** {@code causes} spells the cause of the reason; null if the same table does. */
    private record Row(
            ReasonCode code, Wording spelling, @Nullable ReleasedSpelling causes) {}

    private ReleasedSpelling(List<Row> declared, boolean isKey) {
        this.isKey = isKey;
        for (Row row : declared) {
            if (byCode.putIfAbsent(row.code, row) != null) {
                continue;
            }
            rows.add(row);
            if (row.code.parameters().isEmpty()) {
                byText.put(spell(row.code.reason()), row.code.reason());
            } else {
                patterns.add(row);
            }
        }
    }

    /**
     * The text of the reason in this place. A reason of a later level has no row. Where the text is all that a released
     * record keeps of it, the text is its code; elsewhere it is its wording.
     */
    public String spell(CodedReason reason) {
        Row row = byCode.get(reason.code());
        if (row != null) {
            ReleasedSpelling causes = row.causes == null ? this : row.causes;
            return row.spelling.fill(reason.arguments(), causes::spell);
        } else if (isKey && !reason.arguments().isEmpty()) {
            throw Invariant.broken(
                    "a description has no room for the arguments of a reason",
                    reason.code().code());
        }
        return isKey ? reason.code().code() : reason.text();
    }

    /** The reason that {@code text} spells; {@link ReasonCode#TEXT} if it is none of the table. */
    public CodedReason parse(String text) {
        return parse(text, CodedReason.DEPTH_MAX);
    }

    private CodedReason parse(String text, int depthLeft) {
        CodedReason plain = byText.get(text);
        if (plain != null) {
            return plain;
        }
        ReasonCode later = isKey ? ReasonCode.named(text).orElse(null) : null;
        if (later != null
                && later.level() > ReasonCode.SPELLED_LEVEL
                && later.parameters().isEmpty()) {
            return later.reason();
        }
        for (Row row : patterns) {
            int cause = row.code.parameters().indexOf(ReasonCode.CAUSE);
            Object[] values = cause >= 0 && depthLeft == 1 ? null : row.spelling.match(text);
            if (values != null) {
                if (cause >= 0) {
                    values[cause] =
                            (row.causes == null ? this : row.causes).parse((String) values[cause], depthLeft - 1);
                }
                return row.code.with(values);
            }
        }
        throw Invariant.broken("a table of spellings has no row for other texts", text);
    }

    /** Collects the rows of a table. The first row of a code counts. */
    private static final class Rows {
        private final List<Row> rows = new ArrayList<>();

        Rows row(ReasonCode code, String spelling) {
            return row(code, spelling, null);
        }

        Rows row(ReasonCode code, String spelling, @Nullable ReleasedSpelling causes) {
            rows.add(new Row(code, new Wording(spelling, code.parameters()), causes));
            return this;
        }

        Rows rowsOf(ReleasedSpelling other) {
            rows.addAll(other.rows);
            return this;
        }

        /** Builds the table for a record that stores the reason itself. */
        ReleasedSpelling sentences() {
            return build(false);
        }

        /** Builds the table for a record that stores only the text. */
        ReleasedSpelling keys() {
            return build(true);
        }

        private ReleasedSpelling build(boolean isKey) {
            return new ReleasedSpelling(row(ReasonCode.NONE, "").row(ReasonCode.TEXT, "{text}").rows, isKey);
        }
    }
}
