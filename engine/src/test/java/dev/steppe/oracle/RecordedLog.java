package dev.steppe.oracle;

import dev.steppe.applier.PlanCommitter;
import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.PlanAttempt;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Logs of random regions, each entry with what apply answered to it in the build that recorded them. A later build has
 * to answer the same.
 *
 * <p>{@code main} records the logs of the newest level of the build that runs it. Each level is recorded once, with the
 * last build before the next level.
 */
final class RecordedLog {
    private static final int REGIONS = 40;
    private static final int STEPS = 40;
    private static final String[] KERNELS = {
        "5.10.0-28-amd64",
        "4.18.0-305.el8.x86_64",
        "5.10.205-195.807.amzn2.x86_64",
        "6.1",
        "6.1.0_rc2",
        "v6.2.0",
        "none",
        ""
    };
    private static final Constraint[] CONDITIONS = {
        new Constraint("${attr.kernel.version}", Constraint.Operator.VERSION, ">= 4.0"),
        new Constraint("${attr.kernel.version}", Constraint.Operator.SEMVER, ">= 4.0.0"),
        new Constraint("${attr.kernel.version}", Constraint.Operator.VERSION, "< 6, > 5.1"),
        new Constraint("${attr.kernel.version}", Constraint.Operator.REGEXP, "x86_64$"),
        new Constraint("${attr.kernel.version}", Constraint.Operator.GREATER, "5"),
    };

    private RecordedLog() {}

    /** One entry: the command's bytes, its log time, and what apply made of it. */
    record Entry(UnsafeBuffer bytes, long nowMs, String outcome, long stateHash) {}

    /** Records the logs into the file {@code arguments[0]}. */
    public static void main(String[] arguments) throws IOException {
        try (DataOutputStream out =
                new DataOutputStream(new GZIPOutputStream(Files.newOutputStream(Path.of(arguments[0]))))) {
            out.writeInt(REGIONS);
            for (int seed = 1; seed <= REGIONS; seed++) {
                write(record(seed), out);
            }
        }
    }

    /** The logs of a file that {@link #main} wrote. */
    static List<List<Entry>> read(InputStream file) throws IOException {
        try (DataInputStream in = new DataInputStream(new GZIPInputStream(file))) {
            List<List<Entry>> logs = new ArrayList<>();
            for (int region = in.readInt(); region > 0; region--) {
                List<Entry> log = new ArrayList<>();
                for (int count = in.readInt(); count > 0; count--) {
                    byte[] bytes = new byte[in.readInt()];
                    in.readFully(bytes);
                    log.add(new Entry(new UnsafeBuffer(bytes), in.readLong(), in.readUTF(), in.readLong()));
                }
                logs.add(log);
            }
            return logs;
        }
    }

    /** The state before the first entry of a log that was recorded at {@code level}. */
    static StateStore emptyState(int level) {
        StateStore store = StateStore.ofEmptyLog();
        store.tx().putLevel(level);
        return store;
    }

    /** What {@code fsm} makes of entry {@code index}. */
    static Entry replayed(EngineFsm fsm, long index, UnsafeBuffer bytes, long nowMs) {
        EntryPosition at = new EntryPosition().at(index, RegionHistory.TERM, nowMs);
        CommandOutcome outcome = fsm.apply(at, bytes, 0, bytes.capacity());
        fsm.applied(index, nowMs);
        return new Entry(bytes, nowMs, inShort(outcome), fsm.stateHash());
    }

    /** Messages may be worded anew; whether something was refused, and how much of it, may not change. */
    static String inShort(CommandOutcome outcome) {
        if (outcome instanceof CommandOutcome.Refused refused) {
            return "refused " + refused.code();
        }
        if (outcome instanceof CommandOutcome.PlansJudged judged) {
            StringBuilder plans = new StringBuilder("plans");
            judged.plans()
                    .forEach(plan -> plans.append(' ')
                            .append(plan.placedCount())
                            .append('+')
                            .append(plan.refusedCount())
                            .append(plan.refusal().isEmpty() ? "" : "!"));
            return plans.toString();
        }
        // The effect only repeats a part of the state, whose hash is compared.
        return outcome.toString().replaceFirst(", effect=.*", "]");
    }

    private static void write(RegionHistory region, DataOutputStream out) throws IOException {
        EngineFsm fsm = new EngineFsm(view -> {});
        CommandCodec codec = new CommandCodec();
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        out.writeInt(region.log().size());
        long index = 0;
        for (RegionHistory.Entry logged : region.log()) {
            byte[] bytes = new byte[codec.encode(logged.command(), buffer, 0)];
            buffer.getBytes(0, bytes);
            Entry entry = replayed(fsm, ++index, new UnsafeBuffer(bytes), logged.nowMs());
            out.writeInt(bytes.length);
            out.write(bytes);
            out.writeLong(entry.nowMs());
            out.writeUTF(entry.outcome());
            out.writeLong(entry.stateHash());
        }
        if (fsm.stateHash() != region.view().stateHash()) {
            throw new AssertionError("the replay came to another state");
        }
    }

    /** A region that lives for a while, with machines, conditions and plans that its own planner would not come to. */
    private static RegionHistory record(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        RegionHistory region = new RegionHistory(random);
        PlanCommitter queue = region.newCommitter();
        long sequence = 1L << 20;
        for (int step = 0; step < STEPS; step++) {
            region.disturb();
            if (random.nextInt(4) == 0) {
                changeKernel(region, random);
            }
            if (random.nextInt(6) == 0) {
                addCondition(region, random);
            }
            Evaluation evaluation = region.due();
            PlanAttempt attempt = new Planner(PlannerConfig.DEFAULT).attempt(evaluation, region.view());
            Plan plan = attempt.plan();
            if (plan != null && random.nextInt(3) == 0) {
                region.apply(new Command.CommitPlans(
                        RegionHistory.TERM,
                        List.of(new Command.CommitPlans.Numbered(++sequence, elsewhere(plan, region, random)))));
                queue = region.newCommitter();
            } else if (plan != null && sequence == 1L << 20) {
                queue.commit(plan, region::apply);
            } else if (plan != null) {
                region.apply(new Command.CommitPlans(
                        RegionHistory.TERM, List.of(new Command.CommitPlans.Numbered(++sequence, plan))));
            }
            region.apply(new Command.ConcludeEvaluations(
                    RegionHistory.TERM,
                    List.of(new Command.ConcludeEvaluations.Conclusion(
                            evaluation.id(), attempt.conclusion(), attempt.snapshotIndex(), attempt.failures()))));
        }
        return region;
    }

    private static void changeKernel(RegionHistory region, SplittableRandom random) {
        if (region.view().nodeCount() > 0) {
            Node node = region.view()
                    .nodeAt(random.nextInt(region.view().nodeCount()))
                    .node();
            TreeMap<String, String> attributes = new TreeMap<>(node.attributes());
            attributes.put("kernel.version", KERNELS[random.nextInt(KERNELS.length)]);
            region.apply(new Command.RegisterNodes(List.of(new Node(
                    node.id(),
                    node.name(),
                    node.datacenter(),
                    node.nodeClass(),
                    attributes,
                    node.meta(),
                    node.capacity(),
                    node.nodePool(),
                    node.equipment()))));
        }
    }

    private static void addCondition(RegionHistory region, SplittableRandom random) {
        List<JobVersion> jobs = new ArrayList<>();
        region.view().forEachJob(jobs::add);
        if (!jobs.isEmpty()) {
            Job job = jobs.get(random.nextInt(jobs.size())).spec();
            region.apply(new Command.Submit(
                    job.withConstraints(List.of(CONDITIONS[random.nextInt(CONDITIONS.length)])), Command.ANY_INDEX, 0));
        }
    }

    /** The same plan with its places on any nodes, whatever these have. */
    private static Plan elsewhere(Plan plan, RegionHistory region, SplittableRandom random) {
        List<Plan.Place> places = new ArrayList<>();
        for (Plan.Place place : plan.places()) {
            NodeRow node = region.view().nodeAt(random.nextInt(region.view().nodeCount()));
            places.add(new Plan.Place(
                    place.group(),
                    place.ordinal(),
                    node.node().id(),
                    node.specIndex(),
                    place.jobVersion(),
                    place.inDeployment(),
                    place.previous(),
                    place.score(),
                    place.held(),
                    place.canary(),
                    place.rescheduled()));
        }
        return new Plan(
                plan.evalId(),
                plan.job(),
                plan.basis(),
                plan.allAtOnce(),
                places,
                plan.stops(),
                plan.updates(),
                plan.deployment(),
                plan.marks(),
                plan.evictions(),
                plan.followUps());
    }
}
