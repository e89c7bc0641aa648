package dev.steppe.leader.retention;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AbortIntent;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.CatchUpStatus;
import dev.steppe.keyvalue.FederatedRegion;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.Receipts;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.keyvalue.RolloutGrant;
import dev.steppe.keyvalue.RolloutObstacle;
import dev.steppe.keyvalue.SkippedLaunch;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.VariableLock;
import dev.steppe.leader.retention.Growth.Limit;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import dev.steppe.state.table.RowSize;
import java.util.List;

/** Estimates what writes add to the key-value table. A table that is not named here has the limit of a change. */
final class KeyValueGrowth {
    /** Rows without which running work or the servers themselves would fail. Their number follows from other rows. */
    private static final List<KeyValueTable<?, ?>> BOUNDED = List.of(
            Tables.SIGNING_KEYS,
            RolloutGrant.TABLE,
            RolloutObstacle.TABLE,
            CatchUpStatus.TABLE,
            AbortIntent.TABLE,
            SkippedLaunch.TABLE,
            VariableLock.TABLE,
            FederatedRegion.TABLE,
            ReplicationStatus.REVOCATIONS,
            ReplicationStatus.WITHDRAWALS,
            AclTables.BOOTSTRAP,
            AclTables.ENABLED);

    /** Rows that an operator may need to make room, and that expire within minutes. */
    private static final List<KeyValueTable<?, ?>> EXPIRING = List.of(Receipts.TABLE, AclTables.ONE_TIME_TOKENS);

    private static final String OPERATOR_PREFIX = "operator/";

    private KeyValueGrowth() {}

    /**
     * The growth by these writes. A new variable is new work, unless it is being locked, which is how running tasks
     * elect their leader.
     */
    static Growth of(List<Write> writes, StateView view) {
        long bytes = 0;
        Limit limit = Limit.NEVER_REFUSED;
        boolean hasVariable = false;
        boolean hasLock = false;
        for (Write write : writes) {
            boolean isPut = write.kind() == Command.WriteKeyValues.Kind.PUT;
            hasLock |= isPut && write.key().startsWith(VariableLock.TABLE.prefix());
            Limit own = isPut ? limitOf(write.key()) : Limit.NEVER_REFUSED;
            if (own != Limit.NEVER_REFUSED) {
                KeyValue stored = view.keyValue(write.key());
                bytes += RowSize.of(write.key(), write.value())
                        - (stored == null ? 0 : RowSize.of(write.key(), stored.value()));
                limit = own.compareTo(limit) < 0 ? own : limit;
                hasVariable |= stored == null && write.key().startsWith(Tables.VARIABLES.prefix());
            }
        }
        return Growth.of(bytes, hasVariable && !hasLock ? Limit.NEW_WORK : limit);
    }

    static Growth ofVariable(Command.ChangeVariable change, StateView view) {
        Growth ofValue = of(List.of(Write.put(change.key(), change.value(), change.ifIndex())), view);
        return switch (change.operation()) {
            case PUT -> ofValue;
            case ACQUIRE ->
                view.keyValue(change.key()) == null ? Growth.of(ofValue.bytes(), Limit.CHANGE) : Growth.NONE;
            case ACQUIRE_AND_PUT -> Growth.of(ofValue.bytes(), Limit.CHANGE);
            case DELETE, RENEW, RELEASE -> Growth.NONE;
        };
    }

    /** The limit for a write of this key. Task states may be refused, since their client goes on with its reports. */
    private static Limit limitOf(String key) {
        if (key.startsWith(Tables.TASK_STATES.prefix())) {
            return Limit.UPKEEP;
        } else if (key.startsWith(OPERATOR_PREFIX) || isOfAny(BOUNDED, key)) {
            return Limit.NEVER_REFUSED;
        }
        return isOfAny(EXPIRING, key) ? Limit.LAST : Limit.CHANGE;
    }

    private static boolean isOfAny(List<KeyValueTable<?, ?>> tables, String key) {
        for (int i = 0; i < tables.size(); i++) {
            if (key.startsWith(tables.get(i).prefix())) {
                return true;
            }
        }
        return false;
    }
}
