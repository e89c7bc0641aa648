package dev.steppe.keyvalue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeVariable;
import dev.steppe.command.Command.ChangeVariable.Operation;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides what a change does to a variable and its lock. Stateless, any thread. */
public final class VariableRules {
    private VariableRules() {}

    /**
     * The write of the variable and that of its lock at log time {@code nowMs}, on condition that both are as in
     * {@code state}. Empty for a conflict.
     *
     * @throws UnreadableRow if the stored lock cannot be decoded
     * @throws IllegalArgumentException if the new lock cannot be decoded
     */
    public static List<Write> writes(ChangeVariable change, NamespacedName name, StateReads state, long nowMs) {
        KeyValue row = state.keyValue(change.key());
        KeyValueTable.Row<NamespacedName, VariableLock> lock = VariableLock.TABLE.get(state, name);
        VariableLock held = lock == null || lock.value().hasEnded(nowMs) ? null : lock.value();
        boolean needsLock = change.operation() == Operation.RENEW || change.operation() == Operation.RELEASE;
        boolean isPermitted = held == null ? !needsLock : held.id().equals(change.holderId());
        long index = row == null ? 0 : row.modifyIndex();
        if (!isPermitted
                || (needsLock && row == null)
                || (change.ifIndex() != Command.ANY_INDEX && change.ifIndex() != index)) {
            return List.of();
        }
        Write write = switch (change.operation()) {
            case PUT, ACQUIRE_AND_PUT -> put(change, row);
            case ACQUIRE -> row == null ? put(change, null) : Write.check(change.key(), index);
            case RENEW, RELEASE -> Write.check(change.key(), index);
            case DELETE -> Write.delete(change.key(), index);
        };
        return List.of(write, lockWrite(name, lock, nextLock(change, held, nowMs)));
    }

    private static Write put(ChangeVariable change, @Nullable KeyValue before) {
        return Write.put(
                change.key(),
                VariableHeader.replacing(before, change.value()),
                before == null ? 0 : before.modifyIndex());
    }

    private static @Nullable VariableLock nextLock(ChangeVariable change, @Nullable VariableLock held, long nowMs) {
        return switch (change.operation()) {
            case ACQUIRE, ACQUIRE_AND_PUT, RENEW ->
                (held == null ? VariableLock.TABLE.values().decode(change.newLock()) : held).renewed(nowMs);
            case PUT -> held;
            case RELEASE, DELETE -> null;
        };
    }

    private static Write lockWrite(
            NamespacedName name,
            KeyValueTable.@Nullable Row<NamespacedName, VariableLock> before,
            @Nullable VariableLock next) {
        long index = before == null ? 0 : before.modifyIndex();
        if (Objects.equals(next, before == null ? null : before.value())) {
            return VariableLock.TABLE.check(name, index);
        }
        return next == null ? VariableLock.TABLE.delete(name, index) : VariableLock.TABLE.put(name, next, index);
    }
}
