package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeVariable.Operation;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.EntryEffect;
import dev.steppe.keyvalue.NamespacedName;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.VariableHeader;
import dev.steppe.model.job.Opaque;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Writes that were prepared before another write of the same row was applied. */
final class DependentWritesTest {
    private static final String KEY = Tables.VARIABLES.storedKey(new NamespacedName("default", "a"));

    private final FsmWorld world = new FsmWorld();

    @Test
    void aVariableHasTheCreationTimeOfTheWriteThatCreatedIt() {
        change(Operation.PUT, value(10, 10), Command.ANY_INDEX);
        byte[] second = stored(change(Operation.PUT, value(20, 20), Command.ANY_INDEX));
        assertEquals("02" + "000000000000000a", HexFormat.of().formatHex(second, 0, 9));
        assertEquals(value(20, 20), Opaque.of(VariableHeader.encrypted(second)));
        assertEquals(20, VariableHeader.modifiedMs(second));
        assertEquals(value(10, 30), Opaque.of(stored(change(Operation.PUT, value(10, 30), Command.ANY_INDEX))));
        change(Operation.DELETE, Opaque.NONE, Command.ANY_INDEX);
        assertEquals(40, VariableHeader.createdMs(stored(change(Operation.PUT, value(10, 40), Command.ANY_INDEX))));
    }

    @Test
    void aConflictShowsTheValueThatWasInTheWay() {
        assertFalse(change(Operation.PUT, value(10, 10), 0).isConflict());
        EntryEffect conflict = change(Operation.PUT, value(20, 20), 0);
        assertTrue(conflict.isConflict());
        assertEquals(value(10, 10), Opaque.of(stored(conflict)));
    }

    @Test
    void aReplacementBringsNoDeletedRowBack() {
        Command replacement = new Command.WriteKeyValues(List.of(Write.put(KEY, value(1, 2), Command.IF_EXISTS)));
        change(Operation.PUT, value(1, 1), 0);
        world.apply(replacement, CommandOutcome.Done.class);
        change(Operation.DELETE, Opaque.NONE, Command.ANY_INDEX);
        world.apply(replacement, CommandOutcome.ConditionFailed.class);
    }

    private EntryEffect change(Operation operation, Opaque value, long ifIndex) {
        return world.apply(
                        new Command.ChangeVariable(KEY, operation, value, ifIndex, "", Opaque.NONE),
                        CommandOutcome.Done.class)
                .effect();
    }

    private static byte[] stored(EntryEffect effect) {
        return effect.row(KEY).value().bytes();
    }

    private static Opaque value(long createdMs, long modifiedMs) {
        return Opaque.of(ByteBuffer.allocate(64)
                .put(VariableHeader.VERSION)
                .putLong(7)
                .putLong(createdMs)
                .putLong(modifiedMs)
                .array());
    }
}
