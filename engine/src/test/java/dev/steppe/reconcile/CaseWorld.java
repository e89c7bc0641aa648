package dev.steppe.reconcile;

import dev.steppe.cases.CaseLine;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Parses the rows of one job from lines of text.
 *
 * <pre>
 * job 10 mp=4 canary=2 release=b   a new version; a change of release is destructive, one of priority is not
 *     batch stopped purged stable multiregion manual life=2 api=5 api-at-once renamed
 *     unstored                     it was only staged, so the state has no row of it
 *     run=1                        the version that began the run of a batch job; by default not recorded
 *     retry=never|2/10m/5s|unlimited/30s/1h lost-after=5m stop-after=1m keep-running keep=keep_original
 * deployment v1 running total=10 healthy=4 canaries=2 promoted api staged
 * alloc 0..3,7 v0 failed down       by default of the current version, and running on a node of its own
 *     desired: stop evict outlasted (by its original); client; node: down gone disconnected draining initializing
 *     migrate stay-stopped reschedule force; in the version's deployment: deployed healthy unhealthy canary promoted
 *     ended=10s tries=2 no-node look=this|other next=8 silent=5m heard score=40 since=5m succeeded life=1 api
 * evaluation due=4m                 it has waited for a time that is this much later than the view's
 * follow-up due=1m complete gone of-disconnect    the evaluation of look=other; by default pending for a minute
 * </pre>
 */
final class CaseWorld {
    static final long NOW_MS = 100_000_000;
    private static final long EVALUATION_ID = 777;
    private static final long OTHER_ID = 5;

    private final List<JobVersion> versions = new ArrayList<>();
    private final TreeMap<Long, Deployment> deployments = new TreeMap<>();
    private final TreeMap<AllocationId, Allocation> allocations = new TreeMap<>();
    private final TreeMap<String, NodeRow> nodes = new TreeMap<>();
    private final List<Long> unstored = new ArrayList<>();
    private boolean isPurged;
    private long firstOfRun = -1;
    private long waitUntilMs;
    private @Nullable Evaluation other = followUp(CaseLine.of("follow-up due=1m"));

    void read(CaseLine line) {
        switch (line.word(0)) {
            case "job" -> submit(line);
            case "deployment" -> deploy(line);
            case "alloc" -> allocate(line);
            case "evaluation" -> waitUntilMs = NOW_MS + line.ms("due", 0);
            case "follow-up" -> other = followUp(line);
            default -> throw new IllegalArgumentException(line.text());
        }
        line.checkRead();
    }

    JobVersion current() {
        return versions.get(versions.size() - 1);
    }

    Allocation allocation(AllocationId id) {
        return allocations.get(id);
    }

    long versionOf(long deploymentId) {
        return deployments.get(deploymentId).version().jobVersion();
    }

    ReconcileInput reconcileInput() {
        JobVersion stable = null;
        for (JobVersion version : versions) {
            stable = version.stable() ? version : stable;
        }
        return new ReconcileInput(
                JobKey.of("j"),
                isPurged ? null : current(),
                stable,
                evaluation(EVALUATION_ID, Evaluation.Trigger.JOB_REGISTER, waitUntilMs),
                NOW_MS,
                JobFixture.columns(allocations.values(), isPurged ? null : current(), firstOfRun),
                List.copyOf(deployments.values()),
                unused -> other,
                new Kept(),
                new Seen(),
                unused -> true,
                JobMoves.NONE);
    }

    static Evaluation evaluation(long id, Evaluation.Trigger trigger, long waitUntilMs) {
        return new Evaluation(
                id, JobKey.of("j"), 50, trigger, Evaluation.Status.PENDING, waitUntilMs, 0, 0, List.of(), 1, 1);
    }

    private static @Nullable Evaluation followUp(CaseLine line) {
        Evaluation.Trigger trigger = line.has("of-disconnect")
                ? Evaluation.Trigger.MAX_DISCONNECT_TIMEOUT
                : Evaluation.Trigger.ALLOC_FAILURE;
        Evaluation pending = evaluation(OTHER_ID, trigger, NOW_MS + line.ms("due", 0));
        Evaluation.Status status = line.oneOf(Evaluation.Status.class, Evaluation.Status.PENDING);
        return line.has("gone") ? null : pending.withStatus(status, 0, List.of(), 1);
    }

    private final class Kept implements ReconcileInput.Versions {
        @Override
        public @Nullable JobVersion version(long version) {
            return unstored.contains(version)
                    ? null
                    : earlier(current().indexes().createIndex(), version);
        }

        @Override
        public @Nullable JobVersion earlier(long createIndex, long version) {
            return versions.stream()
                    .filter(jobVersion -> jobVersion.version() == version
                            && jobVersion.indexes().createIndex() == createIndex)
                    .findFirst()
                    .orElse(null);
        }
    }

    private final class Seen implements ReconcileInput.NodeState {
        @Override
        public @Nullable NodeRow node(String nodeId) {
            return nodes.get(nodeId);
        }

        @Override
        public boolean canUpdateInPlace(Allocation allocation, JobVersion version, TaskGroup group) {
            return nodes.containsKey(allocation.nodeId());
        }
    }

    private void submit(CaseLine line) {
        GroupPolicies policies = policies(line);
        boolean isBatch = line.has("batch");
        int maxParallel = line.number("mp", 0);
        String release = line.text("release", "a");
        List<TaskGroup> groups = new ArrayList<>();
        int canaryCount = line.number("canary", 0);
        TaskGroup web =
                JobFixture.group("web", Integer.parseInt(line.word(1)), JobFixture.rolling(maxParallel), release);
        HealthSource health =
                line.has("manual") ? HealthSource.MANUAL : web.update().health();
        groups.add(
                web.withUpdate(web.update().toBuilder().health(health).build().withCanary(canaryCount, false)));
        int api = line.number("api", -1);
        if (api >= 0) {
            TaskGroup second = group("api", api, groups.get(0));
            groups.add(line.has("api-at-once") ? second.withUpdate(JobFixture.rolling(0)) : second);
        }
        if (line.has("renamed")) {
            groups.set(0, group("api", web.count(), web));
        }
        Job plain = JobFixture.job(
                "j",
                groups.stream()
                        .map(group -> group.with(group.preferences(), policies, group.needs()))
                        .toArray(TaskGroup[]::new));
        Job job = withPriority(plain, line.number("priority", 50)).withType(isBatch ? JobType.BATCH : JobType.SERVICE);
        if (line.has("multiregion")) {
            job = job.withMultiregion(new Multiregion(1, OnFailure.FAIL_ALL, List.of()));
        }
        long life = line.number("life", 1) * 1_000L;
        long version = versions.stream()
                .filter(jobVersion -> jobVersion.indexes().createIndex() == life)
                .count();
        long index = life + version;
        if (line.has("unstored")) {
            unstored.add(version);
        }
        isPurged = line.has("purged");
        firstOfRun = line.number("run", -1);
        versions.add(new JobVersion(
                job,
                version,
                version,
                job.hashCode(),
                line.has("stable"),
                line.has("stopped"),
                0,
                new JobVersion.Indexes(life, index, index, 0)));
    }

    private static TaskGroup group(String name, int count, TaskGroup like) {
        return TaskGroup.of(name, count)
                .withTasks(like.tasks())
                .withUpdate(like.update())
                .withDiskMb(like.diskMb())
                .withMeta(like.meta())
                .withOpaque(like.opaque());
    }

    private static Job withPriority(Job job, int priority) {
        return Job.of(job.name())
                .withKey(job.key())
                .withPriority(priority)
                .withDatacenters(job.datacenters())
                .withConstraints(job.constraints())
                .withMeta(job.meta())
                .withGroups(job.groups())
                .withOpaque(job.opaque());
    }

    private static GroupPolicies policies(CaseLine line) {
        Disconnect disconnect = new Disconnect(
                line.ms("lost-after", 0),
                line.ms("stop-after", 0),
                !line.has("keep-running"),
                Disconnect.Keep.valueOf(line.text("keep", "best_score").toUpperCase(Locale.ROOT)));
        String[] retry = line.text("retry", "unlimited/30s/1h").split("/", -1);
        Reschedule reschedule = switch (retry[0]) {
            case "never" -> Reschedule.NEVER;
            case "unlimited" ->
                new Reschedule(0, 0, CaseLine.ms(retry[1]), Reschedule.Growth.EXPONENTIAL, CaseLine.ms(retry[2]), true);
            default ->
                new Reschedule(
                        Integer.parseInt(retry[0]),
                        CaseLine.ms(retry[1]),
                        CaseLine.ms(retry[2]),
                        Reschedule.Growth.CONSTANT,
                        0,
                        false);
        };
        return GroupPolicies.OF_SERVICE.withReschedule(reschedule).withDisconnect(disconnect);
    }

    private void deploy(CaseLine line) {
        long version = line.version(current().version());
        int canaryCount = line.number("canaries", 0);
        int total = line.number("total", 0);
        int healthyCount = line.number("healthy", 0);
        boolean isPromoted = line.has("promoted");
        List<Deployment.GroupState> groups = new ArrayList<>();
        for (String group : line.has("api") ? List.of("web", "api") : List.of("web")) {
            Deployment.Canaries canaries = new Deployment.Canaries(canaryCount, List.of(), isPromoted, false);
            groups.add(new Deployment.GroupState(
                    group, false, 600_000, 0, total, healthyCount, healthyCount, 0, canaries));
        }
        RolloutMembership rollout = line.has("staged")
                ? new RolloutMembership("r-1-1", "r", List.of("r"), 1, OnFailure.FAIL_ALL, 7, 600_000, 0)
                : null;
        long id = 100L + deployments.size();
        deployments.put(
                id,
                new Deployment(
                        id,
                        JobKey.of("j"),
                        new Deployment.Version(line.number("life", 1) * 1_000L, version),
                        line.oneOf(DeploymentStatus.class, DeploymentStatus.RUNNING),
                        StatusReason.NONE,
                        "",
                        groups,
                        rollout,
                        id,
                        id));
    }

    private void allocate(CaseLine line) {
        List<Integer> ordinals = line.numbers(1);
        long life = line.number("life", (int) (current().indexes().createIndex() / 1_000)) * 1_000L;
        long version = line.version(current().version());
        boolean isCanary = line.has("canary");
        boolean isDeployed = line.has("deployed") || isCanary;
        long deploymentId = isDeployed ? deploymentOf(version) : 0;
        String group = line.has("api") ? "api" : "web";
        Allocation.Status status = new Allocation.Status(
                line.has("stop") ? DesiredStatus.STOP : line.has("evict") ? DesiredStatus.EVICT : DesiredStatus.RUN,
                line.oneOf(ClientStatus.class, ClientStatus.RUNNING),
                line.oneOf(Health.class, Health.UNKNOWN),
                stopDescription(line));
        int score = line.number("score", 0) * 10_000;
        History history = history(line);
        String node = line.anyOf(
                "down", "gone", "disconnected", "draining", "initializing", "draining-down", "draining-initializing");
        for (int ordinal : ordinals) {
            AllocationId id = new AllocationId(1, allocations.size() + 1L);
            String nodeId = "n" + id.sequence();
            if (!node.equals("gone")) {
                nodes.put(nodeId, node(nodeId, node));
            }
            allocations.put(
                    id,
                    new Allocation(
                            id,
                            new Allocation.Slot(JobKey.of("j"), group, ordinal),
                            nodeId,
                            new Allocation.Origin(life, version, deploymentId, isCanary && !line.has("promoted")),
                            Resources.NONE,
                            previousOf(id),
                            score,
                            status,
                            1,
                            1,
                            Held.NONE,
                            history));
            if (isCanary) {
                notePlaced(deploymentId, group, id);
            }
        }
    }

    /** The allocation that names this one as its successor; null if there is none. */
    private @Nullable AllocationId previousOf(AllocationId id) {
        return allocations.values().stream()
                .filter(allocation -> id.equals(allocation.history().next()))
                .map(Allocation::id)
                .findFirst()
                .orElse(null);
    }

    private static NodeRow node(String id, String state) {
        NodeStatus status = switch (state) {
            case "down", "draining-down" -> NodeStatus.DOWN;
            case "disconnected" -> NodeStatus.DISCONNECTED;
            case "initializing", "draining-initializing" -> NodeStatus.INITIALIZING;
            default -> NodeStatus.READY;
        };
        NodeRow.Eligibility eligibility =
                state.startsWith("draining") ? NodeRow.Eligibility.DRAINING : NodeRow.Eligibility.ELIGIBLE;
        return new NodeRow(Node.of(id, "dc1", new Resources(1_000, 1_000, 1_000)), status, 0, 1, 1, 1, eligibility);
    }

    private static History history(CaseLine line) {
        History.Transition transition = new History.Transition(
                line.has("migrate"), line.has("reschedule"), line.has("force"), line.has("stay-stopped"));
        List<History.Attempt> attempts = new ArrayList<>();
        for (int i = line.number("tries", 0); i > 0; i--) {
            attempts.add(new History.Attempt(NOW_MS - i * 60_000L, null, "n", 5_000));
        }
        boolean hasFoundNone = line.has("no-node");
        History.Tracker tracker =
                new History.Tracker(attempts, hasFoundNone ? History.Last.FOUND_NO_NODE : History.Last.NEVER);
        String look = line.text("look", "");
        List<History.ServerState> states = new ArrayList<>();
        long silentMs = line.ms("silent", -1);
        if (silentMs >= 0) {
            states.add(new History.ServerState(ClientStatus.UNKNOWN, NOW_MS - silentMs));
        }
        long lostMs = line.ms("lost-for", -1);
        if (lostMs >= 0) {
            states.add(new History.ServerState(ClientStatus.LOST, NOW_MS - lostMs));
        }
        if (line.has("heard")) {
            states.add(new History.ServerState(ClientStatus.RUNNING, NOW_MS));
        }
        long endedMs = line.ms("ended", -1);
        long sinceMs = line.ms("since", -1);
        History.Tasks tasks = new History.Tasks(
                endedMs < 0 ? 0 : NOW_MS - endedMs, line.has("succeeded"), sinceMs < 0 ? 0 : NOW_MS - sinceMs);
        int next = line.number("next", 0);
        return new History(
                next == 0 ? null : new AllocationId(1, next),
                null,
                transition,
                tracker,
                look.isEmpty() ? 0 : look.equals("this") ? EVALUATION_ID : OTHER_ID,
                states,
                tasks,
                0,
                0);
    }

    private long deploymentOf(long version) {
        return deployments.values().stream()
                .filter(deployment -> deployment.version().jobVersion() == version)
                .mapToLong(Deployment::id)
                .max()
                .orElse(99);
    }

    private void notePlaced(long deploymentId, String group, AllocationId id) {
        deployments.computeIfPresent(deploymentId, (unused, row) -> {
            List<Deployment.GroupState> groups = new ArrayList<>();
            for (Deployment.GroupState state : row.groups()) {
                groups.add(state.group().equals(group) ? withCanary(state, id) : state);
            }
            return row.withGroups(groups, row.modifyIndex());
        });
    }

    private static Deployment.GroupState withCanary(Deployment.GroupState state, AllocationId id) {
        Deployment.Canaries canaries = state.canaries();
        List<AllocationId> placed = new ArrayList<>(canaries.placed());
        placed.add(id);
        return new Deployment.GroupState(
                state.group(),
                state.autoRevert(),
                state.progressDeadlineMs(),
                state.requireProgressByMs(),
                state.desiredTotal(),
                state.placedCount(),
                state.healthyCount(),
                state.unhealthyCount(),
                new Deployment.Canaries(canaries.desiredCount(), placed, canaries.promoted(), false));
    }

    private static String stopDescription(CaseLine line) {
        if (line.has("outlasted")) {
            return Plan.StopReason.RECONNECTED.text();
        }
        return line.has("stop") && line.has("migrate") ? Plan.StopReason.MIGRATING.text() : "";
    }
}
