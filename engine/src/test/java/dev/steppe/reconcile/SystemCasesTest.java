package dev.steppe.reconcile;

import dev.steppe.cases.CaseFile;
import dev.steppe.cases.CaseLine;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.reconcile.NodeCheck.Verdict;
import dev.steppe.reconcile.ReconcileResult.Placement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs {@code cases/system.txt}, which explains its syntax. */
final class SystemCasesTest {
    @TestFactory
    Stream<DynamicTest> playsEachCase() throws IOException {
        return CaseFile.tests("system.txt", lines -> new Play().play(lines));
    }

    /** One state and the result of its reconciliation. */
    private static final class Play {
        private final SystemWorld world = new SystemWorld();
        private long sequence;
        /** The entry of the line; each line changes the state after the lines above it. */
        private long index = 100;

        void play(List<CaseLine> lines) {
            for (CaseLine line : lines) {
                if (line.isExpectation()) {
                    line.check(answer(line, world.reconcile()));
                } else {
                    read(line);
                    line.checkRead();
                }
            }
        }

        private static String answer(CaseLine line, SystemReconcileResult result) {
            ReconcileResult all = result.reconcileResult();
            return switch (line.word(0)) {
                case "" -> text(result);
                case "on" -> words(all.placements().stream().map(Placement::onlyNodeId));
                case "runs" ->
                    words(all.placements().stream()
                            .map(placement -> "v" + placement.version().version()));
                case "counts" -> CaseAnswer.counts(all.desiredUpdates().get(line.word(1)));
                default -> throw new IllegalArgumentException(line.text());
            };
        }

        private static String words(Stream<String> parts) {
            return parts.collect(Collectors.joining(" "));
        }

        private void read(CaseLine line) {
            index++;
            switch (line.word(0)) {
                case "evaluate" -> world.evaluations.add(SystemWorld.evaluation(Trigger.JOB_REGISTER, index));
                case "other-event" -> world.evaluations.add(SystemWorld.evaluation(Trigger.NODE_UPDATE, index));
                case "nodes" -> line.numbers(1).forEach(number -> world.nodes.put(number, node(number, line)));
                case "gone" -> line.numbers(1).forEach(world.nodes::remove);
                case "job" -> submit(line);
                case "purged" -> world.isPurged = true;
                case "alloc" -> line.numbers(1).forEach(number -> put(number, line));
                case "deployment" -> world.deployments.put(7L, deployment(line));
                case "rules-out" -> judge(line, Verdict.FILTERED);
                case "full" -> judge(line, Verdict.EXHAUSTED);
                case "fits" -> line.numbers(1).forEach(number -> world.verdicts.remove("n" + number));
                default -> throw new IllegalArgumentException(line.text());
            }
        }

        private void judge(CaseLine line, Verdict verdict) {
            line.numbers(1).forEach(number -> world.verdicts.put("n" + number, verdict));
        }

        private NodeRow node(int number, CaseLine line) {
            Node plain = Node.of("n" + number, line.text("dc", "dc1"), Resources.NONE);
            Node node = new Node(
                    plain.id(),
                    plain.name(),
                    plain.datacenter(),
                    "",
                    plain.attributes(),
                    plain.meta(),
                    plain.capacity(),
                    line.text("pool", Job.DEFAULT_POOL),
                    plain.equipment());
            NodeStatus status = line.oneOf(NodeStatus.class, NodeStatus.READY);
            Eligibility eligibility = line.oneOf(Eligibility.class, Eligibility.ELIGIBLE);
            Drains.Ended drain = new Drains.Ended(Drains.Outcome.CANCELLED, 1, 2, new TreeMap<>());
            Drains drains = line.has("drained") ? new Drains(null, drain) : Drains.NONE;
            return new NodeRow(node, status, number, 1, 1, index, eligibility, drains);
        }

        private void submit(CaseLine line) {
            long version = line.version(0);
            for (long earlier = 0; earlier < version; earlier++) {
                world.versions.put(earlier, JobFixture.row(job(CaseLine.of("job release=old")), earlier));
            }
            Job job = job(line);
            JobVersion.Indexes indexes = new JobVersion.Indexes(10, index, index, 0);
            world.versions.put(
                    version,
                    new JobVersion(job, version, version, job.hashCode(), false, line.has("stopped"), 0, indexes));
        }

        private static Job job(CaseLine line) {
            int maxParallel = line.number("mp", 1);
            Update update = JobFixture.rolling(maxParallel).withCanary(line.number("canary", 0), false);
            Disconnect disconnect = new Disconnect(line.number("lost-after", 0), 0, true, Disconnect.Keep.BEST_SCORE);
            List<TaskGroup> groups = new ArrayList<>();
            for (String name : line.text("groups", "web").split(",", -1)) {
                TaskGroup group = JobFixture.group(name, line.number("count", 1), update, line.text("release", "old"));
                groups.add(group.with(group.preferences(), group.policies().withDisconnect(disconnect), group.needs()));
            }
            Multiregion regions = line.has("multiregion") ? new Multiregion(0, OnFailure.DEFAULT, List.of()) : null;
            return JobFixture.job("sys", List.of(line.text("dc", "*")), List.of(), groups.toArray(TaskGroup[]::new))
                    .withMultiregion(regions)
                    .withType(JobType.valueOf(line.text("type", "system").toUpperCase(Locale.ROOT)));
        }

        private void put(int number, CaseLine line) {
            long deploymentId = line.has("counted") ? 7 : 0;
            DesiredStatus desired = line.has("stopped") ? DesiredStatus.STOP : DesiredStatus.RUN;
            ClientStatus client = line.oneOf(ClientStatus.class, ClientStatus.RUNNING);
            Health health = line.oneOf(Health.class, Health.UNKNOWN);
            List<History.ServerState> states = line.text("silent", "").isEmpty()
                    ? List.of()
                    : List.of(new History.ServerState(ClientStatus.UNKNOWN, line.number("silent", 0)));
            History history = History.NONE
                    .withTransition(new History.Transition(line.has("migrate"), false, false, false))
                    .withStates(states, 0)
                    .withTasks(new History.Tasks(0, line.has("succeeded"), 0), 0);
            Allocation allocation = new Allocation(
                    AllocationId.of(1, ++sequence, 0),
                    new Allocation.Slot(world.reconcileInput().key(), "web", 0),
                    "n" + number,
                    new Allocation.Origin(
                            line.has("purged") ? 5 : 10, line.version(0), deploymentId, line.has("canary")),
                    Resources.NONE,
                    null,
                    0,
                    new Allocation.Status(desired, client, health, ""),
                    index,
                    index,
                    Held.NONE,
                    history);
            world.allocations.values().removeIf(before -> before.nodeId().equals(allocation.nodeId()));
            world.allocations.put(allocation.id(), allocation);
        }

        private Deployment deployment(CaseLine line) {
            int canaryCount = line.number("canaries", 0);
            Deployment.GroupState web = new Deployment.GroupState(
                    "web",
                    false,
                    600_000,
                    0,
                    line.number("total", 0),
                    0,
                    line.number("healthy", 0),
                    0,
                    new Deployment.Canaries(canaryCount, List.of(), line.has("promoted"), false));
            return new Deployment(
                    7,
                    world.reconcileInput().key(),
                    new Deployment.Version(10, line.version(0)),
                    line.oneOf(DeploymentStatus.class, DeploymentStatus.RUNNING),
                    StatusReason.NONE,
                    "",
                    List.of(web),
                    null,
                    index,
                    index);
        }

        private static String text(SystemReconcileResult result) {
            ReconcileResult all = result.reconcileResult();
            StringJoiner text = new StringJoiner(", ").setEmptyValue("nothing");
            add(
                    text,
                    "update",
                    all.placements().stream()
                            .filter(placement -> placement.stop() != null)
                            .count());
            add(
                    text,
                    "place",
                    all.placements().stream()
                            .filter(placement -> placement.stop() == null)
                            .count());
            add(
                    text,
                    "canary",
                    all.placements().stream().filter(Placement::canary).count());
            add(
                    text,
                    "queued",
                    result.queued().values().stream()
                            .mapToInt(Integer::intValue)
                            .sum());
            if (!result.blockedNodeId().isEmpty()) {
                text.add("blocked " + result.blockedNodeId());
            }
            if (!result.ruledOut().isEmpty()) {
                text.add("ruled out " + String.join(" ", result.ruledOut()));
            }
            for (Plan.StopReason reason : Plan.StopReason.values()) {
                add(
                        text,
                        "stop " + CaseAnswer.word(reason),
                        all.stops().stream()
                                .filter(stop -> stop.reason() == reason)
                                .count());
            }
            add(text, "in place", all.updates().size());
            for (Plan.MarkKind kind : List.of(Plan.MarkKind.DISCONNECTED, Plan.MarkKind.RECONNECTED)) {
                String word = kind.name().toLowerCase(Locale.ROOT).replace("ed", "");
                add(
                        text,
                        word,
                        all.marks().stream().filter(mark -> mark.kind() == kind).count());
            }
            all.deployment().create().forEach(goal -> text.add("create " + text(goal)));
            all.deployment().adjust().forEach(goal -> text.add("adjust " + text(goal)));
            if (all.deployment().cancelId() != 0) {
                text.add("cancel " + all.deployment().cancelId());
            }
            return (all.deployment().complete() ? text.add("complete") : text).toString();
        }

        private static void add(StringJoiner text, String what, long count) {
            if (count != 0) {
                text.add(what + " " + count);
            }
        }

        private static String text(Plan.GroupGoal goal) {
            String canaries = goal.desiredCanaries() == 0 ? "" : "/" + goal.desiredCanaries();
            return goal.group() + "=" + goal.desiredTotal() + canaries;
        }
    }
}
