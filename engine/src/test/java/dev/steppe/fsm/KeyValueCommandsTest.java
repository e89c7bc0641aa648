package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;
import static dev.steppe.state.StateSamples.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.ConditionFailed;
import dev.steppe.command.CommandOutcome.Done;
import dev.steppe.command.CommandOutcome.Refused.Code;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Writes to the key-value table, and the removal of node pools. */
final class KeyValueCommandsTest {
    private static final Opaque ONE = Opaque.of("one");
    private static final Opaque TWO = Opaque.of("two");

    private final FsmWorld world = new FsmWorld();

    private CommandOutcome write(Write... writes) {
        return world.apply(new Command.WriteKeyValues(List.of(writes)));
    }

    @Test
    void keepsTheIndexesOfAValue() {
        assertEquals(new Done(1), write(Write.put("a", ONE, 0)));
        assertEquals(new Done(2), write(Write.put("a", TWO, 1), Write.put("b", ONE, Command.ANY_INDEX)));
        assertEquals(new KeyValue("a", TWO, 1, 2), world.state().keyValue("a"));
        assertEquals(new KeyValue("b", ONE, 2, 2), world.state().keyValue("b"));
        assertEquals(new Done(3), write(Write.delete("a", 2)));
        assertNull(world.state().keyValue("a"));
        StateView view = world.view();
        assertEquals(3, view.keyValuesIndex());
        assertEquals(List.of("a", "b"), view.journal().keys());
    }

    @Test
    void writesNothingIfOneConditionFails() {
        write(Write.put("a", ONE, 0));
        long hash = world.state().stateHash();
        assertEquals(
                new ConditionFailed(2, "a", 1),
                write(Write.put("b", ONE, 0), Write.check("a", 0), Write.check("c", 9)));
        assertEquals(new ConditionFailed(3, "c", 0), write(Write.put("a", TWO, 1), Write.delete("c", 9)));
        assertEquals(hash, world.state().stateHash());
        assertEquals(new Done(4), write(Write.check("a", 1), Write.delete("c", Command.ANY_INDEX)));
        assertEquals(hash, world.state().stateHash());
        assertEquals(1, world.state().keyValuesIndex());
    }

    @Test
    void refusesKeysThatCannotBeStored() {
        for (String key : List.of("", "x".repeat(1_025), "ø".repeat(513), "half \ud83d")) {
            world.refuses(new Command.WriteKeyValues(List.of(Write.put(key, ONE, 0))), Code.WRONG_STATE);
        }
        Write once = Write.put("a", ONE, Command.ANY_INDEX);
        world.refuses(new Command.WriteKeyValues(List.of(once, once)), Code.WRONG_STATE);
        assertEquals(new Done(6), write(Write.put("ø".repeat(512), ONE, 0)));
    }

    @Test
    void removesANodePoolThatNobodyUses() {
        world.apply(new Command.PutNodePool(NodePool.of("gpu")), Done.class);
        world.nodes(node("n1", 4000).toBuilder().nodePool("gpu").build());
        world.refuses(new Command.DropNodePool("gpu"), Code.WRONG_STATE);
        world.nodes(node("n1", 4000));
        Job job = job("web", 1, 100).withNodePool("gpu");
        world.submit(job);
        world.refuses(new Command.DropNodePool("gpu"), Code.WRONG_STATE);
        world.apply(new Command.PurgeJob(job.key(), 0));
        world.apply(new Command.DropNodePool("gpu"), Done.class);
        assertEquals(List.of(), world.state().pools());
        world.refuses(new Command.DropNodePool("gpu"), Code.NOT_FOUND);
        world.refuses(new Command.DropNodePool("default"), Code.WRONG_STATE);
    }

    @Test
    void refusesBothInARegionOfOlderServers() {
        FsmWorld old = FsmWorld.atLevel0();
        old.refuses(new Command.WriteKeyValues(List.of(Write.put("a", ONE, 0))), Code.WRONG_STATE);
        old.refuses(new Command.DropNodePool("gpu"), Code.WRONG_STATE);
    }
}
