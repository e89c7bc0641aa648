package dev.steppe.server;

import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.applier.PlanAnswer;
import dev.steppe.applier.PlanCommitter;
import dev.steppe.base.Internal;
import dev.steppe.base.OperatingFault;
import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.JobPolicy;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.leader.Decisions;
import dev.steppe.leader.node.HeartbeatConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.model.retention.Retention;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.queue.QueueView;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.storage.memory.MemoryDisk;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ManualClock;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/**
 * A region of one production server for tools, benchmarks and tests. It works only when its owner steps it, and its
 * clock moves only when its owner moves it, so equal calls with an equal seed give an equal state. A fault of the
 * server is an {@code IllegalStateException} of the call that meets it. Owned by the thread that opened it.
 */
@Internal
public final class SteppedRegion implements AutoCloseable {
    /** The wall clock at the start: 2027-01-15T08:00Z. */
    private static final long START_MS = 1_800_000_000_000L;
    /**
     * How many steps without work mean that the server is idle. An agent that reacts to the clock may pass work on
     * without counting it.
     */
    private static final int IDLE_STEPS = 2;
    /** A fixed budget: the budget is part of the state, which must not depend on the heap. */
    private static final long STATE_MAX_BYTES = 1L << 40;

    private final ManualClock clock = new ManualClock(TimeUnit.MILLISECONDS.toNanos(START_MS));
    private final JobPolicy jobPolicy = new JobPolicy();
    private final CommandCodec codec = new CommandCodec();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final ServerConfig config;
    private final ServerTuning tuning;
    private final ServerWorld world;
    private final long strideMs;
    private final int level;
    private RegionServer server;
    private @Nullable PlanCommitter committer;
    private @Nullable Throwable faultCause;

    /** The settings of a region: by default a log in memory, one planner and no heartbeats. */
    public static final class Builder {
        private final EngineConfig.Builder config =
                EngineConfig.builder().inMemory().threads(EngineThreads.INVOKED);
        private int plannerCount = 1;
        private boolean usesAllPlanners;
        private UnaryOperator<PlannerConfig> planning = UnaryOperator.identity();
        private long seed;
        private ServerWatch watch = ServerWatch.NONE;
        private ServerWorld.ViewListener views = view -> {};
        private HaltSwitch haltSwitch = (exitCode, message, cause) -> {};

        private Builder() {}

        /** Forces the log to this directory, and recovers what it holds. */
        public Builder directory(Path directory) {
            config.directory(directory);
            return this;
        }

        /** Sets the number of planners, 0..64. Without planners the caller plans, and calls {@link #commit}. */
        public Builder planners(int count) {
            plannerCount = count;
            return this;
        }

        /**
         * Sets a number of planners that all work from the start. Otherwise they start only after a lasting backlog,
         * which needs a clock that moves.
         */
        public Builder racingPlanners(int count) {
            usesAllPlanners = true;
            return planners(count);
        }

        /** Changes the configuration of each planner, such as its shard or the length of its plans. */
        public Builder planning(UnaryOperator<PlannerConfig> change) {
            planning = change;
            return this;
        }

        /** See {@link EngineConfig#heartbeatMs()}. */
        public Builder heartbeatMs(long intervalMs) {
            config.heartbeats(Duration.ofMillis(intervalMs));
            return this;
        }

        public Builder retention(Retention retention) {
            config.retention(retention);
            return this;
        }

        /** Sets the limits of the history, which needs a directory. */
        public Builder history(HistoryLimits history) {
            config.history(history);
            return this;
        }

        public Builder maxLevel(int level) {
            config.maxLevel(level);
            return this;
        }

        public Builder seed(long newSeed) {
            seed = newSeed;
            return this;
        }

        public Builder watch(ServerWatch newWatch) {
            watch = newWatch;
            return this;
        }

        public Builder views(ServerWorld.ViewListener listener) {
            views = listener;
            return this;
        }

        /** Sets the switch that is pressed at a fault, before the exception is thrown. */
        public Builder haltSwitch(HaltSwitch newSwitch) {
            haltSwitch = newSwitch;
            return this;
        }

        /** A region whose server leads, at the highest level that it may. */
        public SteppedRegion open() throws OperatingFault {
            SteppedRegion region = new SteppedRegion(this);
            region.awaitLeadership();
            region.settle();
            return region;
        }
    }

    private SteppedRegion(Builder builder) throws OperatingFault {
        EngineConfig engine = builder.config.build();
        level = engine.maxLevel();
        ServerConfig embedded = EmbeddedEngineProvider.serverOf(engine);
        ServerConfig.Work work = new ServerConfig.Work(
                        ThreadLayout.INVOKED, IdleChoice.BACK_OFF, builder.plannerCount, engine.heartbeatMs())
                .with(engine.retention(), engine.history());
        HaltSwitch haltSwitch = (exitCode, message, cause) -> {
            faultCause = cause;
            builder.haltSwitch.halt(exitCode, message, cause);
        };
        world = new ServerWorld(
                        clock, clock, ServerWorld.real().entropy(), haltSwitch, null, builder.views, builder.watch)
                .seeded(builder.seed);
        config = new ServerConfig(
                embedded.raft(),
                embedded.directory(),
                embedded.lanes(),
                work,
                new TreeMap<>(),
                embedded.watcherName(),
                false,
                level);
        UnaryOperator<PlannerConfig> planning = builder.planning;
        tuning = ServerTuning.of(engine)
                .with(
                        new MemoryDisk(),
                        builder.usesAllPlanners ? each -> planning.apply(each).withBacklogMs(0) : planning)
                .withStateMaxBytes(STATE_MAX_BYTES);
        server = RegionServer.open(config, tuning, world);
        strideMs = engine.heartbeatMs() == 0
                ? Long.MAX_VALUE
                : Math.max(1, HeartbeatConfig.every(engine.heartbeatMs()).pauseMs());
    }

    public static Builder builder() {
        return new Builder();
    }

    private void awaitLeadership() {
        stepUntil(() -> server.hasLed() && view().level() == level);
    }

    /**
     * Replaces the server by one that recovers the log and leads the next term. Commands that are not written yet are
     * lost, and log time continues from the last entry.
     */
    public void restart() throws OperatingFault {
        server.close();
        committer = null;
        server = RegionServer.open(config, tuning, world);
        awaitLeadership();
    }

    public RegionServer server() {
        return server;
    }

    /** The newest committed state. */
    public StateView view() {
        return server.view();
    }

    /** The term that commands of the leader carry. */
    public long term() {
        return server.status().term() + view().shift().term();
    }

    /** The log time of the next entry. */
    public long nowMs() {
        return server.parts().raft().entryTimeMs() + view().shift().logTimeMs();
    }

    /** The agents in the order of one duty cycle, for an owner that runs them itself. */
    public List<Agent> agents() {
        return server.parts().agents();
    }

    /** The claims of waiting jobs on a committed view; null if no job waits. */
    public @Nullable QueueView queueView() {
        return server.queueView();
    }

    /** The current planners; an agent replaces its planner after the state has shrunk. */
    public List<Planner> planners() {
        return server.parts().planners().get();
    }

    /** Submits a job as a client does; later steps complete the future. */
    public CompletableFuture<Answer> submit(Job job) {
        return request(requestId -> new GatewayMessage.Submit(requestId, job, Command.ANY_INDEX, clock.time()));
    }

    /** Proposes a command of a client or an operator; later steps complete the future. */
    public CompletableFuture<Answer> propose(Command command) {
        return request(requestId -> new GatewayMessage.Propose(requestId, command));
    }

    /** See {@link RegionServer#request}. */
    public CompletableFuture<Answer> request(LongFunction<Ask> request) {
        return server.request(request);
    }

    /** See {@link #write(List)}. */
    public CommandOutcome write(Command command) {
        return write(List.of(command)).get(0);
    }

    /**
     * Appends any commands to the log, past the leader's checks of requests but with its {@link Decisions} and its
     * {@link JobPolicy}, and steps until they are applied.
     */
    public List<CommandOutcome> write(List<? extends Command> commands) {
        Outcomes outcomes = new Outcomes();
        int count = 0;
        for (Command command : commands) {
            Refusal refusal = check(command);
            if (refusal != null) { // The view may lack an earlier command that makes this one valid.
                awaitOutcomes(outcomes, count);
                refusal = check(command);
            }
            if (refusal == null) {
                append(command, outcomes);
            } else {
                outcomes.applied.add(new CommandOutcome.Refused(view().index(), refusal));
            }
            count++;
        }
        awaitOutcomes(outcomes, count);
        return outcomes.applied;
    }

    /** Why a leader would refuse the command, or null. Below level 5, apply enforces the policy for jobs instead. */
    private @Nullable Refusal check(Command command) {
        return Decisions.refusal(command, view(), jobPolicy);
    }

    private void awaitOutcomes(Outcomes outcomes, int count) {
        stepUntil(() -> outcomes.applied.size() == count);
    }

    /** Like {@link #write(Command)}, but steps only while the log is full; later steps apply the command. */
    public void append(Command command) {
        append(command, new Outcomes());
    }

    private void append(Command command, Outcomes outcomes) {
        StateView view = view();
        int lengthBytes = codec.encode(Decisions.of(command, view, view.index(), nowMs()), view.level(), buffer, 0);
        stepUntil(() -> isAppended(lengthBytes, outcomes));
    }

    private boolean isAppended(int lengthBytes, Outcomes outcomes) {
        ProposeVerdict verdict = server.parts().raft().propose(buffer, 0, lengthBytes, outcomes);
        if (verdict != ProposeVerdict.ACCEPTED && verdict != ProposeVerdict.BACK_PRESSURED) {
            throw new IllegalStateException("the log refuses a command of " + lengthBytes + " bytes: " + verdict);
        }
        return verdict == ProposeVerdict.ACCEPTED;
    }

    /**
     * Collects outcomes and ignores losses: the only voter loses a command only by a fault, which the next step throws.
     */
    private static final class Outcomes implements ProposalListener<CommandOutcome> {
        private final List<CommandOutcome> applied = new ArrayList<>();

        @Override
        public void onApplied(long index, long term, CommandOutcome outcome) {
            applied.add(outcome);
        }

        @Override
        public void onLost(String reason) {}

        @Override
        public void onUnknown(String reason) {}
    }

    /**
     * Verifies and commits the caller's plans in order, in a region without planners. Answers are in no fixed order.
     */
    public List<PlanAnswer> commit(List<Plan> plans) {
        if (server.plannerCount() > 0) {
            throw new IllegalStateException("the region's own planners commit its plans: open it with planners(0)");
        }
        if (committer == null) {
            committer = new PlanCommitter(this::view, term());
        }
        return committer.commit(plans, this::write);
    }

    /** Runs one duty cycle of every agent; returns the amount of work. */
    public int step() {
        int workCount = server.doWork();
        if (!server.isRunning()) {
            throw new IllegalStateException(
                    Objects.requireNonNullElse(server.fault(), "the region is closed"), faultCause);
        }
        return workCount;
    }

    /** Steps until the server has done all that it can without more time passing. */
    public StateView settle() {
        stepsReach(() -> false);
        return view();
    }

    private void stepUntil(BooleanSupplier condition) {
        if (!stepsReach(condition)) {
            throw new IllegalStateException("the log makes no progress after index " + view().index());
        }
    }

    /** Steps until the condition holds; false if the server becomes idle first. */
    private boolean stepsReach(BooleanSupplier condition) {
        int idleCount = 0;
        while (!condition.getAsBoolean()) {
            if (idleCount == IDLE_STEPS) {
                return false;
            }
            idleCount = step() == 0 ? idleCount + 1 : 0;
        }
        return true;
    }

    /**
     * Settles, moves the clock, and settles again; whatever falls due in between happens at the end. With heartbeats
     * the clock moves in strides, since the leader does not hold a long pause of its own against the nodes.
     */
    public void advance(long durationMs) {
        settle();
        for (long leftMs = durationMs; leftMs != 0; leftMs -= Math.min(leftMs, strideMs)) {
            moveClock(Math.min(leftMs, strideMs));
            settle();
        }
    }

    /** Moves the clock without a step, as if every agent hung. */
    public void moveClock(long durationMs) {
        clock.advanceNs(TimeUnit.MILLISECONDS.toNanos(durationMs));
    }

    @Override
    public void close() {
        server.close();
    }
}
