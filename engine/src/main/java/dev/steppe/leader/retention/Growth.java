package dev.steppe.leader.retention;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.fsm.RequestedJob;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.FederatedRegion;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.Receipts;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.keyvalue.RolloutGrant;
import dev.steppe.keyvalue.SkippedLaunch;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.VariableLock;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.state.StateView;
import dev.steppe.state.table.RowSize;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a command would add to the state, as far as the budget may refuse it.
 *
 * @param bytes an upper estimate; 0 if the command always passes
 * @param isNewWork false for a change to work that is running, or to a setting, which may take the last of the budget
 */
public record Growth(long bytes, boolean isNewWork) {
    static final Growth NONE = new Growth(0, false);

    /** The rows that come with a version or a child, or a node pool or volume. */
    private static final int ROWS_BYTES = 512;

    /** Rows without which running work or the servers themselves would fail. Their number follows from other rows. */
    private static final List<KeyValueTable<?, ?>> UPKEEP = List.of(
            Tables.TASK_STATES,
            Tables.SIGNING_KEYS,
            Receipts.TABLE,
            RolloutGrant.TABLE,
            SkippedLaunch.TABLE,
            VariableLock.TABLE,
            FederatedRegion.TABLE,
            ReplicationStatus.REVOCATIONS,
            ReplicationStatus.WITHDRAWALS,
            AclTables.BOOTSTRAP,
            AclTables.ENABLED,
            AclTables.ONE_TIME_TOKENS);

    private static final String OPERATOR_PREFIX = "operator/";

    public static Growth of(Command command, StateView view) {
        if (command instanceof Command.WriteKeyValues rows) {
            return ofWrites(rows.writes(), view);
        } else if (command instanceof Command.ChangeVariable change) {
            return ofVariable(change, view);
        } else if (command instanceof Command.RecordScalingEvent note) {
            return new Growth(HeapSize.of(note.event()), false);
        } else if (command instanceof Command.WithKeyValues combined) {
            return combined.command() instanceof Command.DeregisterJob
                    ? NONE
                    : of(combined.command(), view).plus(of(combined.rows(), view));
        } else if (command instanceof Command.PutVolume || command instanceof Command.PutNodePool) {
            return new Growth(ROWS_BYTES, false);
        } else if (command instanceof Command.Dispatch dispatch) {
            return dispatch.items().stream().map(item -> of(item, view)).reduce(NONE, Growth::plus);
        } else if (command instanceof Command.LaunchPeriodic launch) {
            return ofChild(view.job(launch.parent()), 0);
        }
        List<RequestedJob> jobs = RequestedJob.allOf(command, view);
        Growth sum = NONE;
        for (int i = 0; i < jobs.size(); i++) {
            sum = sum.plus(of(jobs.get(i).spec(), jobs.get(i).source(), view));
        }
        return sum;
    }

    /**
     * A version that the state has passes, also with lower counts: that is a revert, a start or a step down. Any other
     * is new work, unless it updates a job that is not stopped and requests no more allocations.
     */
    public static Growth of(Job job, Opaque source, StateView view) {
        JobVersion current = view.job(job.key());
        if (current != null && isKept(job, view)) {
            return NONE;
        }
        Job running = current == null || current.stopped() ? null : current.spec();
        long addedCount = Math.max(0, countOf(job) - (running == null ? 0 : countOf(running)));
        return new Growth(
                ROWS_BYTES
                        + HeapSize.of(job)
                        + HeapSize.of(source)
                        + addedCount * RowSize.ALLOCATION_BYTES
                        + dependencyBytes(job),
                running == null || addedCount > 0);
    }

    /** Each dependency has two rows, whose keys are longest once it is met. */
    private static long dependencyBytes(Job job) {
        List<String> ids = Dependency.allOf(job);
        long bytes = 0;
        for (int i = 0; i < ids.size(); i++) {
            var key = new DependencyRows.Key(job.key(), DependencyRows.Role.FOLLOWED_BY, ids.get(i));
            Opaque value = DependencyRows.TABLE.values().encode(Dependency.SUCCESS);
            bytes += 2 * RowSize.of(DependencyRows.TABLE.storedKey(key), value);
        }
        return bytes;
    }

    private static Growth of(ChildRequest item, StateView view) {
        JobKey child = item.namedChild();
        if (child != null && view.job(child) != null) {
            return NONE;
        }
        // A payload is stored in Base64.
        return ofChild(view.job(item.parent()), HeapSize.of(item.meta()) + HeapSize.of(item.payload()) * 4 / 3);
    }

    private static Growth ofChild(@Nullable JobVersion parent, long ownBytes) {
        if (parent == null) {
            return new Growth(ROWS_BYTES + ownBytes, true); // The parent may be on its way through the log.
        }
        long allocationsBytes = countOf(parent.spec()) * RowSize.ALLOCATION_BYTES;
        return new Growth(ROWS_BYTES + HeapSize.withoutGroups(parent.spec()) + ownBytes + allocationsBytes, true);
    }

    private static boolean isKept(Job job, StateView view) {
        return view.jobVersions(job.key()).stream().anyMatch(version -> RequestedJob.isWithin(job, version));
    }

    /** A new variable is new work, unless it is being locked: running tasks elect their leader so. */
    private static Growth ofWrites(List<Write> writes, StateView view) {
        long bytes = 0;
        boolean hasVariable = false;
        boolean hasLock = false;
        for (Write write : writes) {
            boolean isPut = write.kind() == Command.WriteKeyValues.Kind.PUT;
            hasLock |= isPut && write.key().startsWith(VariableLock.TABLE.prefix());
            if (isPut && !isUpkeep(write.key())) {
                KeyValue stored = view.keyValue(write.key());
                bytes += RowSize.of(write.key(), write.value())
                        - (stored == null ? 0 : RowSize.of(write.key(), stored.value()));
                hasVariable |= stored == null && write.key().startsWith(Tables.VARIABLES.prefix());
            }
        }
        return bytes > 0 ? new Growth(bytes, hasVariable && !hasLock) : NONE;
    }

    private static Growth ofVariable(Command.ChangeVariable change, StateView view) {
        Growth ofValue = ofWrites(List.of(Write.put(change.key(), change.value(), change.ifIndex())), view);
        return switch (change.operation()) {
            case PUT -> ofValue;
            case ACQUIRE -> view.keyValue(change.key()) == null ? new Growth(ofValue.bytes(), false) : NONE;
            case ACQUIRE_AND_PUT -> new Growth(ofValue.bytes(), false);
            case DELETE, RENEW, RELEASE -> NONE;
        };
    }

    private static boolean isUpkeep(String key) {
        for (int i = 0; i < UPKEEP.size(); i++) {
            if (key.startsWith(UPKEEP.get(i).prefix())) {
                return true;
            }
        }
        return key.startsWith(OPERATOR_PREFIX);
    }

    private static long countOf(Job job) {
        long count = 0;
        for (int i = 0; i < job.groups().size(); i++) {
            count += job.groups().get(i).count();
        }
        return count;
    }

    private Growth plus(Growth other) {
        return new Growth(bytes + other.bytes, isNewWork || other.isNewWork);
    }
}
