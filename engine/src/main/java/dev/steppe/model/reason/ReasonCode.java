package dev.steppe.model.reason;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.base.Invariant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A kind of reason why work waits, was not placed or was stopped ({@code engine/docs/embed/api.md#reasons}). The type
 * is open: later releases add constants, so compare with {@code ==}, and show the {@linkplain CodedReason#text() text}
 * of any other code. A code and its parameters never change. Its wording may. Immutable.
 *
 * <p>Each constant declares its code with the parameters, the first apply level that knows it, its wording, and the
 * nearest earlier codes ({@code engine/docs/internals/apply-levels.md#new-reasons}).
 */
public final class ReasonCode {
    /** The parameter of this name holds another reason. */
    static final String CAUSE = "cause";

    /** The last level whose reasons are stored as sentences. */
    static final int SPELLED_LEVEL = 4;

    private static final Map<String, ReasonCode> ALL = new LinkedHashMap<>();

    public static final ReasonCode NONE = declare("none", 4, "");
    /** Words without a code, such as those of an embedder's check. */
    public static final ReasonCode TEXT = declare("text(text)", 4, "{text}");

    // Why an allocation was stopped
    public static final ReasonCode NOT_NEEDED = declare("not-needed", 4, "not needed");
    public static final ReasonCode NODE_LOST = declare("node-lost", 4, "its node is down");
    public static final ReasonCode UPDATED = declare("updated", 4, "replaced by another version");
    public static final ReasonCode DRAINED = declare("drained", 4, "its node is drained");
    public static final ReasonCode MOVED = declare("moved", 4, "it is moved to another node");
    public static final ReasonCode STOP_REQUESTED = declare("stop-requested", 4, "its stop was requested");
    public static final ReasonCode RESCHEDULED = declare("rescheduled", 4, "replaced because it failed");
    public static final ReasonCode CANARY_GIVEN_UP =
            declare("canary-given-up", 4, "a canary of a version that is given up");
    public static final ReasonCode RECONNECTED = declare("reconnected", 4, "another one of its name goes on");
    public static final ReasonCode PURGED = declare("purged", 4, "the job is gone");
    public static final ReasonCode MEMBER_LOST =
            declare("member-lost", 4, "its job has lost an allocation, and restarts all at once");
    public static final ReasonCode PREEMPTED = declare("preempted", 4, "makes room for a more important one");
    public static final ReasonCode NODE_SHRUNK = declare("node-shrunk", 4, "its node no longer has room for it");
    public static final ReasonCode TIME_LIMIT = declare("time-limit", 4, "it ran as long as max_run_duration allows");
    public static final ReasonCode INTERRUPTED = declare("interrupted", 4, "its client has ended it early");
    public static final ReasonCode ABANDONED = declare("abandoned", 4, "its worker no longer has it");
    public static final ReasonCode AFTER_SUCCESS = declare("after-success", 4, "stopped after it had succeeded");
    public static final ReasonCode HUNG = declare("hung", 4, "it did not end when it was stopped at its time limit");
    public static final ReasonCode MOVE_GIVEN_UP = declare("move-given-up", 4, "its move was given up");
    public static final ReasonCode FAILED_FOR_GOOD =
            declare("failed-for-good", 5, "its worker has ruled out another attempt");

    // Why a node is infeasible
    public static final ReasonCode OTHER_DATACENTER = declare("other-datacenter", 4, "datacenter");
    public static final ReasonCode OTHER_NODE_POOL = declare("other-node-pool", 4, "node pool");
    public static final ReasonCode CONSTRAINT = declare("constraint(constraint)", 4, "{constraint}");
    public static final ReasonCode MISSING_DRIVERS = declare("missing-drivers", 4, "missing drivers");
    public static final ReasonCode MISSING_DEVICES = declare("missing-devices", 4, "missing devices");
    public static final ReasonCode MISSING_NETWORK = declare("missing-network", 4, "missing network");
    public static final ReasonCode NETWORK_UNUSABLE =
            declare("network-unusable(mode, obstacle)", 4, "missing network {mode}: {obstacle}");
    public static final ReasonCode MISSING_HOST_NETWORK =
            declare("missing-host-network(network, label)", 4, "missing host network {network} for port {label}");
    public static final ReasonCode CHECK_THREW =
            declare("check-threw(check, exception)", 4, "feasibility check {check} threw {exception}");
    public static final ReasonCode MISSING_HOST_VOLUMES =
            declare("missing-host-volumes", 4, "missing compatible host volumes");
    public static final ReasonCode CSI_VOLUME_UNKNOWN =
            declare("csi-volume-unknown(volume)", 4, "CSI volume {volume} not found");
    public static final ReasonCode CSI_VOLUME_UNREACHABLE = declare(
            "csi-volume-unreachable(volume)", 4, "CSI volume {volume} cannot be reached from the node's topology");
    public static final ReasonCode CSI_READERS_USED_UP =
            declare("csi-readers-used-up(volume)", 4, "CSI volume {volume} takes no more readers");
    public static final ReasonCode CSI_WRITERS_USED_UP =
            declare("csi-writers-used-up(volume)", 4, "CSI volume {volume} takes no more writers");
    public static final ReasonCode CSI_CLAIM_STALE = declare(
            "csi-claim-stale(volume)", 4, "CSI volume {volume} waits for the claim of an allocation that is gone");
    public static final ReasonCode CSI_OTHER_WRITER =
            declare("csi-other-writer(volume, job)", 4, "CSI volume {volume} is written by job {job}");
    public static final ReasonCode CSI_PLUGIN_MISSING =
            declare("csi-plugin-missing(plugin)", 4, "CSI plugin {plugin} is missing");
    public static final ReasonCode CSI_PLUGIN_UNHEALTHY =
            declare("csi-plugin-unhealthy(plugin)", 4, "CSI plugin {plugin} is unhealthy");
    public static final ReasonCode CSI_PLUGIN_FULL =
            declare("csi-plugin-full(plugin, limit)", 4, "CSI plugin {plugin} has its most volumes, {limit}");
    public static final ReasonCode DISTINCT_HOSTS = declare("distinct-hosts", 4, "distinct_hosts");
    public static final ReasonCode PROPERTY_LIMIT_INVALID = declare(
            "property-limit-invalid(property, limit)",
            4,
            "distinct_property: {property} allows {limit}, which is no number");
    public static final ReasonCode PROPERTY_MISSING =
            declare("property-missing(property)", 4, "distinct_property: {property} is missing");
    public static final ReasonCode PROPERTY_USED_UP = declare(
            "property-used-up(property, value, count)", 4, "distinct_property: {property}={value} used by {count}");
    public static final ReasonCode TOPOLOGY_MISSING =
            declare("topology-missing(attribute)", 4, "topology: {attribute} is missing");
    public static final ReasonCode TOPOLOGY_UNSUITABLE =
            declare("topology-unsuitable(attribute)", 4, "topology: {attribute} has no value that suits the gang");
    public static final ReasonCode TOPOLOGY_NOT_NEEDED =
            declare("topology-not-needed(attribute)", 4, "topology: {attribute} has a value that is not needed");
    public static final ReasonCode TOPOLOGY_NOT_TRIED = declare(
            "topology-not-tried(attribute, value)", 4, "topology: {attribute} is not {value}, which is being tried");
    public static final ReasonCode TOPOLOGY_NOT_CHOSEN = declare(
            "topology-not-chosen(attribute, value)",
            4,
            "topology: {attribute} is not {value}, which the gang has chosen");
    public static final ReasonCode TOPOLOGY_NOT_OF_MEMBERS = declare(
            "topology-not-of-members(attribute, value)",
            4,
            "topology: {attribute} is not {value}, where the other members run");
    public static final ReasonCode TOPOLOGY_NOT_ROOMIEST = declare(
            "topology-not-roomiest(attribute, value)",
            4,
            "topology: {attribute} is not {value}, which has the most room");
    /** Counts the nodes whose reasons are too many to be listed. */
    public static final ReasonCode OTHER_REASONS = declare("other-reasons", 4, "other reasons");

    public static final ReasonCode PLANNING_THREW =
            declare("planning-threw(exception)", 4, "planning threw {exception}");
    public static final ReasonCode GANG_PLAN_TOO_LONG = declare(
            "gang-plan-too-long(bytes, limit)",
            4,
            "the plan may take {bytes} bytes of the log, and an entry has room for {limit}; ask for"
                    + " fewer allocations, or leave out AllAtOnce");
    public static final ReasonCode PLAN_TOO_LONG = declare(
            "plan-too-long(bytes, limit)",
            4,
            "the plan may take {bytes} bytes of the log, and an entry has room for {limit}");

    // What a feasible node lacks
    /** CPU, memory, disk, cores or a named amount. */
    public static final ReasonCode RESOURCE = declare("resource(name)", 4, "{name}");

    public static final ReasonCode DEVICES_IN_USE =
            declare("devices-in-use", 4, "devices: matching devices are in use");
    public static final ReasonCode ALLOCATIONS_MAX = declare("allocations-max", 4, "max allocation exceeded");
    public static final ReasonCode PORT_INVALID =
            declare("port-invalid(label, port)", 4, "network: invalid port {label}={port}");
    public static final ReasonCode ADDRESS_MISSING =
            declare("address-missing(alias)", 4, "network: no address called {alias}");
    public static final ReasonCode PORT_TAKEN =
            declare("port-taken(label, port)", 4, "network: reserved port collision {label}={port}");
    public static final ReasonCode DYNAMIC_PORTS_USED_UP =
            declare("dynamic-ports-used-up", 4, "network: no free dynamic port");
    public static final ReasonCode STILL_HELD =
            declare("still-held(cause)", 4, "{cause}, still held by an allocation that is shutting down");

    // What keeps an allocation from a node that may have room
    public static final ReasonCode ROOM_GRANTED = declare("room-granted", 4, "granted to a job ahead in the queue");
    public static final ReasonCode ROOM_RESERVED = declare("room-reserved", 4, "reserved for a job ahead in the queue");
    public static final ReasonCode ROOM_HELD_FOR_MOVES = declare("room-held-for-moves", 4, "held for queued moves");
    public static final ReasonCode ACCOUNT_CLAIMED =
            declare("account-claimed", 4, "the rest is kept for a job ahead in the queue");
    public static final ReasonCode TIME_LIMIT_KEPT =
            declare("time-limit-kept", 4, "a higher time limit would delay a job ahead in the queue");
    public static final ReasonCode LIMIT = declare("limit(name)", 4, "limit {name}");
    public static final ReasonCode QUOTA = declare("quota(quota, cause)", 4, "quota {quota}: {cause}");
    public static final ReasonCode QUOTA_EXHAUSTED = declare(
            "quota-exhausted(dimension, needed, limit)", 4, "{dimension} exhausted ({needed} needed > {limit} limit)");
    public static final ReasonCode QUOTA_NEEDS_MEMORY_LIMIT =
            declare("quota-needs-memory-limit", 4, "memory_max exhausted (a task has no memory limit)");
    public static final ReasonCode GATED = declare("gated(cause)", 4, "waits for {cause}");
    public static final ReasonCode GATE_RELEASE = declare("gate-release", 4, "its release");
    public static final ReasonCode GATE_SUCCESS = declare("gate-success(job)", 4, "the success of job {job}");
    public static final ReasonCode GATE_END = declare("gate-end(job)", 4, "the end of job {job}");
    public static final ReasonCode GATE_TIME = declare("gate-time", 5, "its start time");
    public static final ReasonCode GATE_MORE = declare("gate-more(count)", 4, "{count} more");

    // What a job waits for; each wording completes "the job waits for"
    public static final ReasonCode AWAITS_CAPACITY = declare("awaits-capacity", 4, "capacity");
    public static final ReasonCode AWAITS_OTHER_NODE =
            declare("awaits-other-node", 5, "room on another node, as its own is draining", AWAITS_CAPACITY);
    public static final ReasonCode AWAITS_QUOTA = declare("awaits-quota", 4, "its quota");
    public static final ReasonCode AWAITS_RESCHEDULE_DELAY =
            declare("awaits-reschedule-delay", 4, "the reschedule delay");
    public static final ReasonCode AWAITS_RECONNECTION = declare("awaits-reconnection", 4, "a disconnected node");
    public static final ReasonCode AWAITS_CLIENT_STOP =
            declare("awaits-client-stop", 4, "a client to stop allocations");
    public static final ReasonCode AWAITS_HEALTH = declare("awaits-health", 4, "the health of its deployment");
    public static final ReasonCode AWAITS_PROMOTION = declare("awaits-promotion", 4, "the promotion of its deployment");
    public static final ReasonCode AWAITS_APPROVAL =
            declare("awaits-approval", 5, "an approval of its rollout", AWAITS_PROMOTION);
    public static final ReasonCode AWAITS_RESUMPTION =
            declare("awaits-resumption", 4, "an operator to resume its deployment");
    public static final ReasonCode AWAITS_OTHER_REGIONS = declare("awaits-other-regions", 4, "other regions");
    public static final ReasonCode AWAITS_PLANNING_RETRY =
            declare("awaits-planning-retry", 4, "another attempt at planning");
    public static final ReasonCode PLANNING_PAUSED = declare("planning-paused", 4, "an operator to resume planning");
    public static final ReasonCode ATTEMPTS_USED_UP =
            declare("attempts-used-up", 4, "an operator: failed allocations are not rescheduled");
    public static final ReasonCode WORK_DRAINED =
            declare("work-drained", 4, "an operator: a drain has ended unfinished work");
    public static final ReasonCode WORK_STOPPED =
            declare("work-stopped", 4, "an operator: stopped allocations are not replaced");
    public static final ReasonCode DEPLOYMENT_FAILED =
            declare("deployment-failed", 4, "an operator: its deployment has failed");
    public static final ReasonCode AWAITS_EVALUATION = declare("awaits-evaluation", 4, "an operator to evaluate it");
    public static final ReasonCode AWAITS_LIMIT = declare("awaits-limit", 4, "a limit of the region");
    public static final ReasonCode AWAITS_DEPENDENCIES = declare("awaits-dependencies", 4, "other jobs");
    public static final ReasonCode AWAITS_RELEASE = declare("awaits-release", 4, "an operator to release it");
    public static final ReasonCode AWAITS_START_TIME =
            declare("awaits-start-time", 5, "its start time", AWAITS_RESCHEDULE_DELAY);
    public static final ReasonCode LOST_TOO_OFTEN =
            declare("lost-too-often", 4, "an operator: allocations were lost as often as max_losses allows");
    public static final ReasonCode AWAITS_TIME_LIMIT =
            declare("awaits-time-limit", 4, "a job ahead in the queue, which its higher time limit would delay");
    public static final ReasonCode AWAITS_START_ORDER =
            declare("awaits-start-order", 4, "allocations of other jobs to shut down");

    // Why no start is expected
    public static final ReasonCode BEHIND_UNTIMED_WORK =
            declare("behind-untimed-work", 4, "a job is in its way and has no max_run_duration");
    public static final ReasonCode BEHIND_UNTIMED_JOB = declare(
            "behind-untimed-job(job)", 4, "job {job} is in its way and has no max_run_duration", BEHIND_UNTIMED_WORK);
    public static final ReasonCode SERVICES_IN_THE_WAY =
            declare("services-in-the-way", 4, "services are in its way, and they have no end");
    public static final ReasonCode NO_NODE_FITS =
            declare("no-node-fits", 4, "no ready node could run it, even if that were empty");
    public static final ReasonCode GANG_FITS_NOWHERE = declare(
            "gang-fits-nowhere",
            4,
            "the ready nodes could not run all of it at once, even if they were empty",
            NO_NODE_FITS);
    public static final ReasonCode EXCEEDS_LIMIT =
            declare("exceeds-limit(name)", 4, "it needs more than the whole of limit {name}");
    public static final ReasonCode EXCEEDS_QUOTA =
            declare("exceeds-quota(quota)", 4, "it needs more than the whole of quota {quota}", EXCEEDS_LIMIT);
    public static final ReasonCode AWAITS_JOB = declare("awaits-job", 4, "it awaits another job");
    public static final ReasonCode HELD = declare("held", 4, "it is held");
    public static final ReasonCode TOO_FAR_BACK = declare("too-far-back", 4, "it is too far back in the queue");
    public static final ReasonCode NOT_FORECAST = declare("not-forecast", 4, "no forecast was made");
    public static final ReasonCode START_DEPENDS =
            declare("start-depends(subject)", 4, "its start depends on {subject}", NOT_FORECAST);

    // Why a deployment has failed or was cancelled
    public static final ReasonCode UNHEALTHY = declare("unhealthy", 4, "an allocation is unhealthy");
    public static final ReasonCode PROGRESS_DEADLINE =
            declare("progress-deadline", 4, "no progress within the progress deadline");
    public static final ReasonCode ROLLOUT_STALLED =
            declare("rollout-stalled", 4, "no progress anywhere in the rollout within the stall time");
    public static final ReasonCode PEER_FAILED = declare("peer-failed", 4, "another region failed");
    public static final ReasonCode BY_OPERATOR = declare("by-operator", 4, "an operator said so");
    public static final ReasonCode SUPERSEDED = declare("superseded", 4, "a newer version was submitted");
    public static final ReasonCode JOB_STOPPED = declare("job-stopped", 4, "the job was stopped");
    public static final ReasonCode REGISTRATION_ABORTED =
            declare("registration-aborted", 4, "its registration was aborted");
    public static final ReasonCode ROLLING_BACK =
            declare("rolling-back(cause, version)", 4, "{cause}; rolling back to version {version}");
    public static final ReasonCode NO_STABLE_VERSION =
            declare("no-stable-version(cause)", 4, "{cause}; not rolling back: no version is stable");
    public static final ReasonCode STABLE_VERSION_SAME = declare(
            "stable-version-same(cause, version)", 4, "{cause}; not rolling back: version {version} has the same spec");
    public static final ReasonCode VERSION_STAGED = declare(
            "version-staged(cause, version)", 4, "{cause}; not rolling back: version {version} waits to be run");
    public static final ReasonCode FAILED_BY_REGION =
            declare("failed-by-region(cause, region)", 4, "{cause}: said by {region}");
    public static final ReasonCode WITH_DETAIL = declare("with-detail(cause, detail)", 4, "{cause}: {detail}");
    public static final ReasonCode CANCELLED_BY_REGION =
            declare("cancelled-by-region(cause, region)", 4, "{cause}; said by {region}");

    // Why the run of a job has not succeeded
    public static final ReasonCode RUN_CANCELED =
            declare("run-canceled(job)", 4, "it was canceled, because job {job} did not succeed");
    public static final ReasonCode RUN_STOPPED = declare("run-stopped", 4, "it was stopped before it had succeeded");
    public static final ReasonCode RUN_REMOVED = declare("run-removed", 4, "it was removed before it had ended");
    public static final ReasonCode RUN_FOUND_NO_NODE = declare("run-found-no-node", 4, "no node has done its work");
    public static final ReasonCode RUN_DRAINED = declare("run-drained(name)", 4, "a drain has ended {name}");
    public static final ReasonCode RUN_LOST =
            declare("run-lost(name)", 4, "{name} was lost as often as max_losses allows");
    public static final ReasonCode RUN_HUNG =
            declare("run-hung(name)", 4, "{name} has timed out, and did not end when it was stopped");
    public static final ReasonCode RUN_FAILED =
            declare("run-failed(name, outcome)", 4, "{name} has ended as {outcome}");

    // Why a move waits, was skipped or has failed
    public static final ReasonCode ALLOCATION_ENDED = declare("allocation-ended", 4, "the allocation has ended");
    public static final ReasonCode ALLOCATION_ENDING = declare("allocation-ending", 4, "it has ended, or is about to");
    public static final ReasonCode ALREADY_MOVING = declare("already-moving", 4, "it is being moved");
    public static final ReasonCode ON_EVERY_NODE = declare("on-every-node", 4, "its job runs on every node");
    public static final ReasonCode UPDATE_UNFINISHED =
            declare("update-unfinished", 4, "an update of its job is not finished");
    public static final ReasonCode JOB_HELD = declare("job-held", 4, "its job is held, and would start no successor");
    public static final ReasonCode NOT_MIGRATABLE = declare(
            "not-migratable",
            4,
            "only services whose migrate limits allow it are rebalanced, or drained before the deadline");
    public static final ReasonCode SOURCE_NOT_READY = declare("source-not-ready", 4, "its node is not ready");
    public static final ReasonCode NOT_RECONNECTED = declare("not-reconnected", 4, "it has not reconnected yet");
    public static final ReasonCode MOVE_CANCELED = declare("move-canceled", 4, "it was canceled");
    public static final ReasonCode TARGET_HALTED =
            declare("target-halted(node, count)", 4, "moves to node {node} are halted: {count} have failed in a row");
    public static final ReasonCode TARGET_FAILING =
            declare("target-failing(node)", 5, "successors have failed on node {node}");
    public static final ReasonCode TARGET_AWAITS_LIMITED_WORK =
            declare("target-awaits-limited-work(node)", 5, "batch work on node {node} has to end first");
    public static final ReasonCode TARGET_AWAITS_UNLIMITED_WORK = declare(
            "target-awaits-unlimited-work(node)", 5, "batch work without a time limit on node {node} has to end first");
    public static final ReasonCode MOVE_STALLED = declare("move-stalled(cause)", 5, "it could not begin: {cause}");
    public static final ReasonCode TARGET_REFUSES =
            declare("target-refuses(node, cause)", 4, "node {node} refuses it ({cause})");
    public static final ReasonCode TARGET_UNKNOWN = declare("target-unknown", 4, "it does not exist");
    public static final ReasonCode TARGET_NOT_READY = declare("target-not-ready", 4, "it takes no allocations");
    public static final ReasonCode TARGET_RESERVED =
            declare("target-reserved(node, job)", 4, "node {node} is reserved for job {job}");
    public static final ReasonCode TARGET_NEEDED_EARLIER =
            declare("target-needed-earlier(node)", 4, "earlier moves need the room on node {node}");
    public static final ReasonCode TARGET_NOT_LEFT =
            declare("target-not-left(node)", 4, "another move has to leave node {node} first");
    public static final ReasonCode TARGET_SHUTTING_DOWN =
            declare("target-shutting-down(node)", 4, "allocations on node {node} have to end first");
    public static final ReasonCode TARGET_PROMISED =
            declare("target-promised(node)", 4, "the room on node {node} or in its quota is promised to others");
    public static final ReasonCode SIBLING_MOVES_FIRST =
            declare("sibling-moves-first", 4, "another move of its job has to be made first");
    public static final ReasonCode ACCOUNT_USED_BY_MOVES =
            declare("account-used-by-moves", 4, "other moves use the rest of its quota or limit");
    public static final ReasonCode OUTAGE_NOT_ALLOWED = declare(
            "outage-not-allowed", 4, "it would stop the only allocation of its group; plan again and allow outages");
    public static final ReasonCode NO_HEALTHY_SIBLING =
            declare("no-healthy-sibling", 4, "no other allocation of its group is healthy");
    public static final ReasonCode MOVE_PLANNING_THREW =
            declare("move-planning-threw(exception)", 4, "it cannot be planned: {exception}");
    public static final ReasonCode SUCCESSOR_LEAVING =
            declare("successor-leaving(node)", 4, "its successor has to leave node {node}");
    public static final ReasonCode SUCCESSOR_STOPPED =
            declare("successor-stopped(cause)", 4, "its successor was stopped: {cause}");
    public static final ReasonCode SUCCESSOR_LOST =
            declare("successor-lost", 4, "its successor was lost with its node");
    public static final ReasonCode SUCCESSOR_EVICTED = declare("successor-evicted", 4, "its successor was evicted");
    public static final ReasonCode SUCCESSOR_FAILED = declare("successor-failed", 4, "its successor has failed");
    public static final ReasonCode SUCCESSOR_ENDED = declare("successor-ended", 4, "its successor has ended");
    public static final ReasonCode SUCCESSOR_FAILED_WITH =
            declare("successor-failed-with(message)", 4, "its successor has failed: {message}");
    public static final ReasonCode SUCCESSOR_ENDED_WITH =
            declare("successor-ended-with(message)", 4, "its successor has ended: {message}");
    public static final ReasonCode SUCCESSOR_UNHEALTHY =
            declare("successor-unhealthy", 4, "its successor is unhealthy");
    public static final ReasonCode SUCCESSOR_LATE =
            declare("successor-late", 4, "its successor was not healthy within the healthy_deadline");
    public static final ReasonCode JOB_GONE = declare("job-gone", 4, "its job is gone");
    public static final ReasonCode JOB_UPDATING = declare("job-updating", 4, "its job is being updated");
    public static final ReasonCode SOURCE_DISCONNECTED =
            declare("source-disconnected", 4, "its node was disconnected, and it has not reconnected yet");
    public static final ReasonCode SIBLING_DRAINING =
            declare("sibling-draining", 4, "an allocation of its group is on a draining node");
    public static final ReasonCode GROUP_SHORT_BY_ONE = declare(
            "group-short-by-one(group)", 4, "group {group} has 1 allocation that is moving, missing or not healthy");
    public static final ReasonCode GROUP_SHORT = declare(
            "group-short(group, count)",
            4,
            "group {group} has {count} allocations that are moving, missing or not healthy");
    public static final ReasonCode OTHER_GROUP_FIRST =
            declare("other-group-first(cause)", 4, "the groups of a job move one after another, and {cause}");
    public static final ReasonCode MAX_PARALLEL =
            declare("max-parallel(cause, limit)", 4, "{cause}, and migrate.max_parallel is {limit}");
    public static final ReasonCode TARGET_BUSY =
            declare("target-busy(count, node)", 4, "{count} moves to node {node} are under way");
    public static final ReasonCode EARLIER_MOVES_FIRST = declare("earlier-moves-first", 4, "earlier moves begin first");
    public static final ReasonCode WENT_ELSEWHERE =
            declare("went-elsewhere(node)", 4, "it went to node {node} instead");

    // What a drain waits for
    public static final ReasonCode NO_PLACE = declare("no-place(cause)", 5, "no node can take its successor: {cause}");
    public static final ReasonCode MOVES_HINDERED = declare(
            "moves-hindered(cause, job, node)",
            5,
            "{cause}; job {job} cannot make room by moving to node {node}, where its successor has failed");
    public static final ReasonCode NO_OTHER_NODE = declare("no-other-node", 5, "no other node takes allocations");
    public static final ReasonCode SUCCESSOR_STARTING =
            declare("successor-starting(node)", 5, "its successor is starting on node {node}");
    public static final ReasonCode RUNS_TO_ITS_END =
            declare("runs-to-its-end", 5, "it is batch work, and runs to its end");
    public static final ReasonCode DRAIN_NEEDS_NO_MOVE =
            declare("drain-needs-no-move", 5, "no drain needs it any more");

    private final String code;
    private final List<String> parameters;
    private final int level;
    private final Wording wording;
    private final List<ReasonCode> nearest;
    private final @Nullable CodedReason plain;

    /** {@code signature} is the code, followed by its parameters if it has any: {@code port-taken(label, port)}. */
    ReasonCode(String signature, int level, String wording, ReasonCode... nearest) {
        List<String> words = List.of(signature.split("[(), ]+"));
        this.code = words.get(0);
        this.parameters = words.subList(1, words.size());
        this.level = level;
        this.wording = new Wording(wording, parameters);
        this.nearest = List.of(nearest);
        plain = parameters.isEmpty() ? new CodedReason(this, List.of()) : null;
    }

    private static ReasonCode declare(String signature, int level, String wording, ReasonCode... nearest) {
        ReasonCode declared = new ReasonCode(signature, level, wording, nearest);
        if (ALL.put(declared.code, declared) != null) {
            throw Invariant.broken("two reasons have the same code", declared.code);
        }
        return declared;
    }

    /** All codes of this build. */
    public static List<ReasonCode> values() {
        return List.copyOf(ALL.values());
    }

    /** The constant with this code; empty if this build has no such code. */
    static Optional<ReasonCode> named(String code) {
        return Optional.ofNullable(ALL.get(code));
    }

    /** The constant with this {@link #code()}; {@link #TEXT} for a code of a later release. */
    @JsonCreator
    public static ReasonCode of(String code) {
        return named(code).orElse(TEXT);
    }

    /** The stored name, such as {@code node-lost}. */
    @JsonValue
    public String code() {
        return code;
    }

    /** The names of the {@linkplain CodedReason#argument arguments}. */
    public List<String> parameters() {
        return parameters;
    }

    /** The reason of a code without parameters. Allocates nothing. */
    @Internal
    public CodedReason reason() {
        return plain == null ? with() : plain;
    }

    /** A reason with one value for each parameter. A {@code cause} is a reason; other values are taken as text. */
    @Internal
    public CodedReason with(Object... values) {
        if (values.length != parameters.size()) {
            throw Invariant.broken(code + " has other parameters: expected, given", parameters.size(), values.length);
        }
        Object[] arguments = new Object[values.length];
        for (int i = 0; i < values.length; i++) {
            arguments[i] = isCause(i) ? (CodedReason) values[i] : String.valueOf(values[i]);
        }
        return new CodedReason(this, List.of(arguments));
    }

    /** The value of this code in {@code released}, or else that of its nearest code there; null if there is none. */
    @Internal
    public <T> @Nullable T nearestIn(Map<ReasonCode, T> released) {
        T value = released.get(this);
        for (int i = 0; value == null && i < nearest.size(); i++) {
            value = nearest.get(i).nearestIn(released);
        }
        return value;
    }

    boolean isCause(int position) {
        return parameters.get(position).equals(CAUSE);
    }

    int level() {
        return level;
    }

    Wording wording() {
        return wording;
    }

    List<ReasonCode> nearest() {
        return nearest;
    }

    @Override
    public String toString() {
        return code;
    }
}
