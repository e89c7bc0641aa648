package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.fsm.HistorySink;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.api.RoleListener;
import dev.steppe.raft.node.NodeWorld;
import dev.steppe.raft.node.RaftNode;
import dev.steppe.raft.node.flight.EntryWatch;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A region whose commands go through the log of a single-member group: each is encoded, forced, decoded and applied.
 * The replaying thread also runs the member's agents.
 */
public final class LoggedRegion implements RegionLog {
    private static final long WAIT_MAX_NS = TimeUnit.SECONDS.toNanos(60);

    private final RaftNode<CommandOutcome> node;
    private final CommandCodec codec = new CommandCodec();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1 << 16);
    private StateView view = StateStore.ofEmptyLog().view();
    private long term;

    private LoggedRegion(Path directory, HaltSwitch halt, EntryWatch watch) throws OperatingFault {
        RaftConfig config = new RaftConfig(
                1,
                "replay",
                1,
                List.of(new Member(1, "127.0.0.1", 1)),
                RaftConfig.Timing.DEFAULT,
                RaftConfig.Limits.DEFAULT);
        NodeWorld world = new NodeWorld(SystemClocks.nano(), SeededEntropy.fromSystem(), halt, null, watch);
        node = RaftNode.open(
                        config,
                        directory,
                        world,
                        EngineFsm.ofLog(newer -> view = newer, HistorySink.NONE),
                        new Unheard())
                .start(ThreadLayout.INVOKED, IdleChoice.YIELD);
    }

    /** A region with an empty log in {@code directory}. */
    static LoggedRegion open(Path directory, HaltSwitch halt) throws OperatingFault {
        return open(directory, halt, EntryWatch.NONE);
    }

    /** The same; {@code watch} is told how far the entries have progressed. */
    public static LoggedRegion open(Path directory, HaltSwitch halt, EntryWatch watch) throws OperatingFault {
        LoggedRegion region = new LoggedRegion(directory, halt, watch);
        long startNs = System.nanoTime();
        while (region.node.status().role() != RaftStatus.Role.LEADER) {
            region.work(startNs);
        }
        region.term = region.node.status().term();
        region.write(List.of(new Command.RaiseLevel(ApplyRule.NEWEST_LEVEL)));
        return region;
    }

    /** The single member remains leader. */
    private static final class Unheard implements RoleListener {
        @Override
        public void onLeader(long newTerm) {
            // The status is polled instead.
        }

        @Override
        public void onFollower(long newTerm, int leaderId) {
            // The status is polled instead.
        }
    }

    /** The outcomes of the commands of one batch. */
    private static final class Results {
        private final @Nullable CommandOutcome[] outcomes;
        private int openCount;
        private @Nullable String fault;

        Results(int count) {
            outcomes = new CommandOutcome[count];
            openCount = count;
        }

        ProposalListener<CommandOutcome> to(int place) {
            return new ProposalListener<>() {
                @Override
                public void onApplied(long index, long term, CommandOutcome result) {
                    outcomes[place] = result;
                    openCount--;
                }

                @Override
                public void onLost(String reason) {
                    fault = reason;
                }

                @Override
                public void onUnknown(String reason) {
                    fault = reason;
                }
            };
        }
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public List<CommandOutcome> write(List<Command> commands) throws OperatingFault {
        Results responses = new Results(commands.size());
        long startNs = System.nanoTime();
        for (int i = 0; i < commands.size(); i++) {
            int lengthBytes = codec.encode(commands.get(i), buffer, 0);
            ProposalListener<CommandOutcome> listener = responses.to(i);
            ProposeVerdict verdict = node.propose(buffer, 0, lengthBytes, listener);
            while (verdict == ProposeVerdict.BACK_PRESSURED) {
                work(startNs);
                verdict = node.propose(buffer, 0, lengthBytes, listener);
            }
            if (verdict != ProposeVerdict.ACCEPTED) {
                throw new OperatingFault("the log did not take a command of " + lengthBytes + " bytes: " + verdict);
            }
        }
        while (responses.openCount > 0) {
            work(startNs);
            if (responses.fault != null) {
                throw new OperatingFault("the log lost a command: " + responses.fault);
            }
        }
        return Arrays.asList(responses.outcomes);
    }

    private void work(long startNs) throws OperatingFault {
        if (node.doWork() == 0) {
            Thread.onSpinWait();
        }
        if (System.nanoTime() - startNs > WAIT_MAX_NS) {
            throw new OperatingFault("the log has not answered for " + WAIT_MAX_NS / 1_000_000_000 + " s");
        }
    }

    @Override
    public StateView view() {
        return view;
    }

    @Override
    public boolean isForAnyThread() {
        return false;
    }

    @Override
    public String durability() {
        return node.status().durability().name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void close() {
        node.close();
    }
}
