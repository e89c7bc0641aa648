package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Kind;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.RefusalCode;

/** Writes to the key-value table. */
final class KeyValueCommands {
    private KeyValueCommands() {}

    static CommandOutcome write(EntryTx entry, Command.WriteKeyValues command) {
        if (!entry.state().follows(ApplyRule.KEEPS_KEY_VALUES)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "do that");
        }
        String refusal = command.refusal();
        if (!refusal.isEmpty()) {
            return entry.refused(RefusalCode.KEY_INVALID, refusal);
        }
        for (Write write : command.writes()) {
            KeyValue current = entry.state().keyValue(write.key());
            long modifyIndex = current == null ? 0 : current.modifyIndex();
            if (write.ifIndex() != Command.ANY_INDEX && write.ifIndex() != modifyIndex) {
                return new CommandOutcome.ConditionFailed(entry.index(), write.key(), modifyIndex);
            }
        }
        for (Write write : command.writes()) {
            if (write.kind() == Kind.PUT) {
                entry.state().putKeyValue(write.key(), write.value(), entry.index());
            } else if (write.kind() == Kind.DELETE) {
                entry.state().dropKeyValue(write.key(), entry.index());
            }
        }
        return entry.done();
    }
}
