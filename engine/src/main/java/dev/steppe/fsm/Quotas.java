package dev.steppe.fsm;

import dev.steppe.command.Command.WriteKeyValues.Kind;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateReads;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps namespaces from naming a quota that does not exist. Stateless, any thread. */
final class Quotas {
    private Quotas() {}

    /** Why the write is refused; null if it is not. */
    static @Nullable Refusal check(StateReads state, Write write) {
        String deleted = write.kind() == Kind.DELETE ? Quota.TABLE.keyOf(write.key()) : null;
        if (deleted != null) {
            return checkDeletion(state, deleted);
        }
        String namespace = write.kind() == Kind.PUT ? Quota.ASSIGNMENTS.keyOf(write.key()) : null;
        return namespace == null || Quota.TABLE.stored(state, write.value().text()) != null
                ? null
                : Refusal.of(
                        RefusalCode.NAMESPACE_QUOTA_MISSING,
                        namespace,
                        write.value().text());
    }

    private static @Nullable Refusal checkDeletion(StateReads state, String name) {
        if (Quota.TABLE.stored(state, name) == null) {
            return Refusal.of(RefusalCode.QUOTA_NOT_FOUND, name);
        }
        List<String> namespaces = Quota.namespacesOf(state, name);
        return namespaces.isEmpty() ? null : Refusal.of(RefusalCode.QUOTA_IN_USE, name, String.join(", ", namespaces));
    }
}
