package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Kind;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.keyvalue.NamespacedName;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.keyvalue.VariableLock;
import dev.steppe.keyvalue.VariableRules;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateReads;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes to the key-value table. */
final class KeyValueCommands {
    private KeyValueCommands() {}

    static CommandOutcome write(EntryTx entry, Command.WriteKeyValues command) {
        if (!entry.state().follows(ApplyRule.KEEPS_KEY_VALUES)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "do that");
        }
        CommandOutcome refusal = check(entry, command);
        if (refusal != null) {
            return refusal;
        }
        store(entry, command);
        return entry.done();
    }

    /**
     * Applies a command together with key-value rows. A transaction cannot roll back, so every check of the rows runs
     * before the command is applied.
     */
    static CommandOutcome writeWith(CommandHandlers handlers, EntryTx entry, Command.WithKeyValues command) {
        if (!entry.state().follows(ApplyRule.COMMANDS_COMMIT_TOGETHER)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "do that");
        }
        CommandOutcome refusal = check(entry, command.rows());
        if (refusal != null) {
            return refusal;
        }
        CommandOutcome outcome = CommandTable.of(command.command()).apply(handlers, entry, command.command());
        if (!(outcome instanceof CommandOutcome.Refused)) {
            store(entry, command.rows());
        }
        return outcome instanceof CommandOutcome.Done
                ? entry.doneForKeys(
                        command.rows().writes().stream().map(Write::key).toList(), false)
                : outcome;
    }

    static CommandOutcome changeVariable(EntryTx entry, Command.ChangeVariable command) {
        if (!entry.state().follows(ApplyRule.DECIDES_DEPENDENT_WRITES)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "do that");
        }
        NamespacedName name = Tables.VARIABLES.keyOf(command.key());
        if (name == null) {
            return entry.refused(RefusalCode.KEY_INVALID, "key " + command.key() + " names no variable");
        }
        List<Write> writes;
        try {
            writes = VariableRules.writes(command, name, entry.state(), entry.nowMs());
        } catch (UnreadableRow | IllegalArgumentException unreadable) {
            return entry.refused(RefusalCode.KEY_INVALID, "the lock of " + command.key() + " cannot be read");
        }
        CommandOutcome outcome = write(entry, new Command.WriteKeyValues(writes));
        return outcome instanceof CommandOutcome.Done
                ? entry.doneForKeys(List.of(command.key(), VariableLock.TABLE.storedKey(name)), writes.isEmpty())
                : outcome;
    }

    /** The outcome if the rows may not be written; null if they may. */
    private static @Nullable CommandOutcome check(EntryTx entry, Command.WriteKeyValues command) {
        String violation = command.refusal();
        if (!violation.isEmpty()) {
            return entry.refused(RefusalCode.KEY_INVALID, violation);
        }
        boolean isStrict = Namespaces.areDeclared(entry.state());
        for (Write write : command.writes()) {
            AllocationId owner = columnOwner(entry.state(), write);
            TaskStatesRow states = owner == null ? null : entry.state().taskStates(owner);
            KeyValue current = owner == null ? entry.state().keyValue(write.key()) : null;
            long modifyIndex = states != null ? states.modifyIndex() : current == null ? 0 : current.modifyIndex();
            boolean acceptsAnyIndex = write.ifIndex() == Command.ANY_INDEX
                    || (write.ifIndex() == Command.IF_EXISTS
                            && (current != null || states != null)
                            && entry.state().follows(ApplyRule.DECIDES_DEPENDENT_WRITES));
            if (!acceptsAnyIndex && write.ifIndex() != modifyIndex) {
                return new CommandOutcome.ConditionFailed(entry.index(), write.key(), modifyIndex);
            }
            Refusal refusal = isStrict ? Namespaces.check(entry.state(), write) : null;
            if (refusal == null && entry.state().follows(ApplyRule.QUOTAS_LIMIT_NAMESPACES)) {
                refusal = Quotas.check(entry.state(), write);
            }
            String limit = write.kind() == Kind.DELETE ? RegionLimits.TABLE.keyOf(write.key()) : null;
            if (limit != null && entry.state().limitUsage().get(limit) > 0) {
                refusal = Refusal.of(
                        RefusalCode.LIMIT_IN_USE, entry.state().limitUsage().get(limit), limit);
            }
            refusal = refusal == null ? checkAmount(entry.state(), write) : refusal;
            if (refusal != null) {
                return entry.refused(refusal);
            }
        }
        Refusal refusal =
                entry.state().follows(ApplyRule.KEEPS_ACLS) ? AclRows.check(entry.state(), command.writes()) : null;
        return refusal == null ? null : entry.refused(refusal);
    }

    /** Refuses the deletion of an amount that a node still has. */
    private static @Nullable Refusal checkAmount(StateReads state, Write write) {
        String name = write.kind() == Kind.DELETE ? KnownAmounts.TABLE.keyOf(write.key()) : null;
        if (name == null || !KnownAmounts.has(state, name)) {
            return null;
        }
        String nodeId = KnownAmounts.nodeWith(state, name);
        return nodeId == null ? null : Refusal.of(RefusalCode.AMOUNT_IN_USE, nodeId, name);
    }

    private static void store(EntryTx entry, Command.WriteKeyValues command) {
        for (Write write : command.writes()) {
            if (AclRows.isChangedBy(write) && entry.state().follows(ApplyRule.KEEPS_ACLS)) {
                AclRows.derive(entry.state(), write, entry.index());
            }
            if (write.kind() == Kind.CHECK || storesInColumn(entry, write)) {
                continue;
            }
            if (write.kind() == Kind.PUT) {
                entry.state().putKeyValue(write.key(), write.value(), entry.index());
            } else {
                entry.state().dropKeyValue(write.key(), entry.index());
            }
        }
    }

    /** The allocation whose task-state column the key addresses; null if it is another key. */
    private static @Nullable AllocationId columnOwner(StateReads state, Write write) {
        return state.follows(ApplyRule.TASK_STATES_ARE_A_COLUMN) ? TaskStateKeys.allocationOf(write.key()) : null;
    }

    /**
     * Stores task states in their column, and returns whether it did. This serves the writes that the leader does not
     * translate: conditional writes, and writes that were queued before the level was raised.
     */
    private static boolean storesInColumn(EntryTx entry, Write write) {
        AllocationId owner = columnOwner(entry.state(), write);
        if (owner == null) {
            return false;
        }
        PackedTaskStates states =
                write.kind() == Kind.PUT ? PackedTaskStates.verbatim(write.value()) : PackedTaskStates.NONE;
        return entry.state().putTaskStates(owner, states, entry.index());
    }
}
