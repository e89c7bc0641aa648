package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.fsm.HistorySink;
import dev.steppe.leader.Decisions;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** A state machine with its own log. */
public final class EngineWorld {
    /** The term of every entry. */
    public static final long TERM = 1;

    private final EngineFsm fsm;
    private final EntryPosition at = new EntryPosition();
    private StateView view;
    private long index;
    private long sequence;
    private long passedMs;

    /** A region at the newest apply level. */
    public EngineWorld() {
        view = new StateStore().view();
        fsm = new EngineFsm(newer -> view = newer);
    }

    private EngineWorld(StateView empty) {
        view = empty;
        fsm = EngineFsm.ofLog(newer -> view = newer, HistorySink.NONE);
    }

    /** A region at the newest apply level, with a {@link Past}. */
    public static EngineWorld withPast() {
        EngineWorld world = new EngineWorld();
        world.index = Past.ENTRY_COUNT;
        world.passedMs = -world.nowMs();
        Past.play(new Past.Region() {
            @Override
            public void settle(Command command) {
                world.apply(command);
                Past.plansOf(world.view, TERM).forEach(world::apply);
            }

            @Override
            public void pass(long ms) {
                world.pass(ms);
            }

            @Override
            public StateView view() {
                return world.view;
            }
        });
        world.sequence = world.index;
        return world;
    }

    /** A region at level 0, where apply behaves as in release 0.1.0. */
    static EngineWorld atLevel0() {
        return new EngineWorld(StateStore.ofEmptyLog().view());
    }

    /** A region that is held at {@code level}. */
    public static EngineWorld atLevel(int level) {
        EngineWorld world = atLevel0();
        world.apply(new Command.RaiseLevel(level));
        return world;
    }

    /** Applies one command in the next entry, ten milliseconds later, and publishes the view. */
    public CommandOutcome apply(Command command) {
        index++;
        CommandOutcome outcome =
                fsm.apply(at.at(index, TERM, nowMs()), Decisions.of(command, view, view.index(), nowMs()));
        fsm.applied(index, nowMs());
        return outcome;
    }

    /** Log time of the last entry. */
    public long nowMs() {
        return index * 10 + passedMs;
    }

    /** Advances the log time of the next entry. */
    public void pass(long ms) {
        passedMs += ms;
    }

    /** The newest view. */
    public StateView view() {
        return view;
    }

    /** A node in {@code dc1} with {@code amount} of CPU and memory, and enough disk. */
    public static Node node(String id, int amount) {
        return node(id, "dc1", new Resources(amount, amount, 1_000_000));
    }

    /** A node of class {@code c1} with a kernel attribute. */
    public static Node node(String id, String datacenter, Resources capacity) {
        TreeMap<String, String> attributes = new TreeMap<>();
        attributes.put("kernel.name", "linux");
        return new Node(id, id, datacenter, "c1", attributes, new TreeMap<>(), capacity);
    }

    /** Registers nodes. */
    public void nodes(Node... nodes) {
        apply(new Command.RegisterNodes(List.of(nodes)));
    }

    /** Marks nodes as down or ready. */
    public void status(NodeStatus status, String... nodeIds) {
        apply(new Command.SetNodeStatus(List.of(nodeIds), status));
    }

    /** Stores a job and returns its evaluation. */
    public Evaluation submit(Job job) {
        CommandOutcome outcome = apply(new Command.Submit(job, Command.ANY_INDEX, 0));
        return evaluation(
                assertInstanceOf(CommandOutcome.JobRegistered.class, outcome).evalId());
    }

    /** Creates an evaluation of an existing job. */
    public Evaluation requestEvaluation(JobKey job) {
        Evaluation.Trigger trigger = Evaluation.Trigger.DEPLOYMENT_WATCHER;
        apply(new Command.CreateEvaluations(List.of(new Command.CreateEvaluations.Asked(job, trigger, 0, 0))));
        return evaluation(Evaluation.idAt(index, 0));
    }

    /** The row of an existing evaluation. */
    public Evaluation evaluation(long evalId) {
        Evaluation row = view().evaluation(evalId);
        if (row == null) {
            throw new AssertionError("no evaluation " + evalId);
        }
        return row;
    }

    /** Commits one plan. */
    public CommandOutcome.PlanOutcome commit(Plan plan) {
        return commit(List.of(plan)).get(0);
    }

    /** Commits plans in one entry. */
    public List<CommandOutcome.PlanOutcome> commit(List<Plan> plans) {
        List<Command.CommitPlans.Numbered> numbered = new ArrayList<>();
        for (Plan plan : plans) {
            sequence++;
            numbered.add(new Command.CommitPlans.Numbered(sequence, plan));
        }
        CommandOutcome outcome = apply(new Command.CommitPlans(TERM, numbered));
        return assertInstanceOf(CommandOutcome.PlansJudged.class, outcome).plans();
    }

    /** Applies a client's report about one allocation. */
    public void report(Allocation allocation, ClientStatus client, Health health) {
        apply(Command.Report.of(allocation.nodeId(), List.of(new ReportItem(allocation.id(), client, health))));
    }

    /** Reports every live allocation of the job as running and healthy. */
    public void heal(JobKey job) {
        live(job).forEach(allocation -> report(allocation, ClientStatus.RUNNING, Health.HEALTHY));
    }

    /** Live allocations of the job, by id. */
    public List<Allocation> live(JobKey job) {
        List<Allocation> live = new ArrayList<>(view().allocationsOfJob(job));
        live.removeIf(Allocation::isTerminal);
        return live;
    }

    /** See {@link Planner#withoutSparing}. */
    public static PlanAttempt attemptWithoutSparing(Evaluation evaluation, StateView view) {
        return Planner.withoutSparing().attempt(evaluation, view);
    }

    /** See {@link Planner#withoutPacking}. */
    public static PlanAttempt attemptWithoutPacking(Evaluation evaluation, StateView view) {
        return Planner.withoutPacking().attempt(evaluation, view);
    }
}
