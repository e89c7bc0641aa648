package dev.steppe.fsm;

import static dev.steppe.fsm.FsmSamples.batch;
import static dev.steppe.fsm.FsmSamples.submission;
import static dev.steppe.fsm.FsmSamples.withTask;
import static dev.steppe.fsm.FsmSamples.writes;
import static dev.steppe.state.StateSamples.job;
import static dev.steppe.state.StateSamples.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job names only namespaces, pools, amounts and jobs that exist, and these stay while they are used. */
final class ReferencesTest {
    private static final Job WEB = job("web", 1, 100);
    private static final Job OF_TEAM = WEB.named(new JobKey("team", "web"), "web");

    private final FsmWorld world = new FsmWorld();

    @Test
    void aLiveJobImpliesItsNamespaceUntilNamespacesAreDeclared() {
        world.submit(OF_TEAM);
        assertTrue(Namespaces.exists(world.state(), "team"));
        assertFalse(Namespaces.exists(world.state(), "other"));
        assertEquals(Set.of("default", "team"), Namespaces.names(world.state()));

        world.apply(new Command.DeclareNamespaces());
        world.state().dropKeyValue(Namespace.TABLE.storedKey("team"), world.index());

        assertFalse(Namespaces.exists(world.state(), "team"));
        assertEquals(Set.of("default"), Namespaces.names(world.state()));
    }

    @Test
    void onlyAStoredNamespaceIsDeleted() {
        world.apply(new Command.DeclareNamespaces());

        world.refuses(writes(Namespace.TABLE.delete("default", Command.ANY_INDEX)), RefusalCode.NAMESPACE_BUILT_IN);
        world.refuses(writes(Namespace.TABLE.delete("team", Command.ANY_INDEX)), RefusalCode.NAMESPACE_NOT_FOUND);
    }

    @Test
    void aBuiltInPoolNamesItsUsersBeforeItsOwnRule() {
        Command drop = new Command.DropNodePool("default");
        world.refuses(drop, RefusalCode.POOL_BUILT_IN);
        world.submit(WEB);
        world.refuses(drop, Refusal.of(RefusalCode.POOL_HAS_JOBS, "default", WEB.key()));
        world.nodes(node("n1", 1_000));

        world.refuses(drop, Refusal.of(RefusalCode.POOL_HAS_JOBS_AND_NODES, "default", WEB.key(), "n1"));
        world.refuses(new Command.DropNodePool("all"), Refusal.of(RefusalCode.POOL_HAS_NODES, "all", "n1"));
        world.refuses(new Command.DropNodePool("gpu"), RefusalCode.POOL_NOT_FOUND);
    }

    @Test
    void aPoolNamesOneUseAtLevel1() {
        FsmWorld old = FsmWorld.atLevel1();
        old.nodes(
                node("n1", 1_000), node("n2", 1_000).toBuilder().nodePool("gpu").build());
        old.submit(WEB.withNodePool("gpu"));

        old.refuses(new Command.DropNodePool("default"), RefusalCode.POOL_BUILT_IN);
        old.refuses(new Command.DropNodePool("gpu"), Refusal.of(RefusalCode.POOL_HAS_NODES, "gpu", "n2"));
    }

    @Test
    void aParentKeepsItsPoolUntilItIsStopped() {
        Job parent = FsmSamples.periodic("p", false).withNodePool("gpu");
        world.apply(new Command.PutNodePool(NodePool.of("gpu")));
        world.submit(parent);
        world.refuses(new Command.DropNodePool("gpu"), Refusal.of(RefusalCode.POOL_HAS_JOBS, "gpu", parent.key()));

        world.apply(new Command.StopJob(parent.key()));

        world.apply(new Command.DropNodePool("gpu"), CommandOutcome.Done.class);
        world.refuses(new Command.DropNodePool("gpu"), RefusalCode.POOL_NOT_FOUND);
    }

    @Test
    void anAmountIsKnownFromANodeOrFromTheCurrentVersion() {
        Job seated = withTask(WEB, task -> task.withAmount("seats", 1));
        world.nodes(node("n1", 1_000));
        world.submit(WEB);
        world.refuses(submission(seated), Refusal.of(RefusalCode.AMOUNT_UNKNOWN, "g", WEB.key(), "seats"));

        world.nodes(node("n1", 1_000).withAmount("seats", 0));
        world.submit(seated);

        world.nodes(node("n1", 1_000));
        world.apply(KnownAmounts.delete("seats"), CommandOutcome.Done.class);
        world.submit(seated.withPriority(60));
        world.refuses(submission(seated.named(JobKey.of("other"), "other")), RefusalCode.AMOUNT_UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"20, ' -> j0'", "21, ' -> ... -> j0'"})
    void aCycleNamesUpToTwentyJobs(int length, String end) {
        world.submit(batch("j0"));
        for (int i = 1; i < length; i++) {
            world.submit(batch("j" + i).afterEndOf("j" + (i - 1)));
        }
        String path = IntStream.range(0, 20)
                .mapToObj(i -> "j" + (length - i) % length)
                .collect(Collectors.joining(" -> "));

        world.refuses(
                submission(batch("j0").afterEndOf("j" + (length - 1))),
                Refusal.of(RefusalCode.DEPENDENCY_CYCLE, path + end));
    }

    @Test
    void aSystemJobIsNotHeld() {
        Job system = WEB.withType(JobType.SYSTEM);
        world.submit(system);

        world.refuses(
                new Command.HoldJob(system.key(), true),
                Refusal.of(
                        RefusalCode.JOB_NOT_HOLDABLE,
                        system.key(),
                        "that is for service and batch jobs of one region that are neither periodic nor"
                                + " parameterized"));
    }
}
