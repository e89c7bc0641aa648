package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.Submission;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RoleListener;
import dev.steppe.raft.node.NodeWorld;
import dev.steppe.raft.node.RaftNode;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SubmissionQueueTest {
    private static final int ENTRY_MAX_BYTES = 4 << 10;
    private static final int JOB_BYTES = 200;
    private static final JobKey PARENT = JobKey.of("parent");

    private final Mailbox<ProposalOutcome> outcomes = new Mailbox<>(64);
    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private final List<Answer> responses = new ArrayList<>();
    private StateView view = new StateStore().view();
    private RaftNode<CommandOutcome> raft;
    private Proposals proposals;
    private SubmissionQueue queue;
    private int requestCount;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        RaftConfig.Limits limits = new RaftConfig.Limits(4 << 20, ENTRY_MAX_BYTES, 2 << 20, 4 << 20);
        RaftConfig config = new RaftConfig(
                1, "local", 1, List.of(new Member(1, "localhost", 0)), RaftConfig.Timing.DEFAULT, limits);
        RoleListener roles = new RoleListener() {
            @Override
            public void onLeader(long newTerm) {}

            @Override
            public void onFollower(long newTerm, int leaderId) {}
        };
        NodeWorld world = NodeWorld.alone(SystemClocks.nano(), new SeededEntropy(3), halts);
        raft = RaftNode.open(config, directory, world, new EngineFsm(newer -> view = newer), roles)
                .start(ThreadLayout.INVOKED, IdleChoice.BACK_OFF);
        proposals = new Proposals(raft, outcomes, 64);
        queue = new SubmissionQueue(proposals, ENTRY_MAX_BYTES / 2);
        runUntil(() -> view.index() > 0);
    }

    @AfterEach
    void close() {
        raft.close();
        assertEquals(List.of(), halts.halts());
    }

    @Test
    void putsJobsWithAndWithoutTheirSourcesIntoOneEntry() {
        submit(batch("a"), Opaque.of("file of a"));
        submit(batch("b"), Opaque.NONE);
        submit(batch("c"), Opaque.of("file of c"));
        assertEquals(List.of(0L, 0L, 0L), entriesOfResponses());
        assertEquals(
                List.of("file of a", "file of c"),
                view.keyValues("", "", 9).stream()
                        .map(row -> row.value().text())
                        .toList());
    }

    @Test
    void countsSourcesTowardsTheLengthOfAnEntry() {
        for (String id : List.of("a", "b", "c")) {
            submit(batch(id), Opaque.of(new byte[ENTRY_MAX_BYTES / 3]));
        }
        assertEquals(List.of(0L, 1L, 2L), entriesOfResponses());
    }

    @Test
    void putsDispatchesIntoOneEntryAfterThatOfTheirParent() {
        var rule = new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of());
        submit(batch(PARENT.id()).withLineage(new Lineage(null, rule, "", false)), Opaque.NONE);
        for (String name : List.of("a", "b", "c", "a")) {
            var dispatch = new ChildRequest(PARENT, new TreeMap<>(), Opaque.of(name), 0);
            queue.dispatch(++requestCount, dispatch.named(name), JOB_BYTES, responses::add);
        }
        assertEquals(List.of(0L, 1L, 1L, 1L, 2L), entriesOfResponses());
        assertEquals(-1, ((Accepted) responses.get(4)).version(), "the child exists");
        Job parent = Objects.requireNonNull(view.job(PARENT)).spec();
        assertEquals(
                List.of(true, true, true),
                view.childrenOf(PARENT).stream()
                        .map(child -> child.spec().hasTemplateOf(parent))
                        .toList());
    }

    private static Job batch(String id) {
        return Job.batch(id, TaskGroup.of("work", 1, Task.of("run", "exec", 100, 64)));
    }

    private void submit(Job job, Opaque source) {
        queue.submit(
                ++requestCount,
                new Submission(job, Command.ANY_INDEX, 0).with(Submission.SOURCE, source),
                JOB_BYTES,
                responses::add);
    }

    /** The entry of each request, counted from that of the first. */
    private List<Long> entriesOfResponses() {
        queue.doWork();
        runUntil(() -> responses.size() == requestCount && view.index() >= indexOf(responses.get(requestCount - 1)));
        return responses.stream()
                .map(response -> indexOf(response) - indexOf(responses.get(0)))
                .toList();
    }

    private static long indexOf(Answer response) {
        return ((Accepted) response).index();
    }

    private void runUntil(BooleanSupplier reached) {
        for (int round = 0; !reached.getAsBoolean(); round++) {
            raft.doWork();
            outcomes.drain(outcome -> proposals.onApplied((ProposalOutcome.Applied) outcome), 1);
            assertTrue(round < 10_000_000, "not reached");
        }
    }
}
