package dev.steppe.fsm;

import dev.steppe.backlog.Backlog;
import dev.steppe.backlog.NextNames;
import dev.steppe.backlog.TaskChunk;
import dev.steppe.backlog.TaskIndex;
import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.Submission;
import dev.steppe.command.WaitingTask;
import dev.steppe.feasible.SubmissionRules;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.keyvalue.TimeLimitSettings;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRules;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.move.MoveCommands;
import dev.steppe.state.StateReads;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The checks that the {@link CommandTable} names. They run before a command is proposed; null means that it passes. */
public final class CommandRules {
    /** Most rows of one report, and most nodes named in one request. */
    private static final int ROWS_MAX = 10_000;
    /** Longest identifier in a request, in characters. */
    static final int NAME_MAX_CHARS = 128;

    /** The tables that no request may write, because apply relies on the rows that it has written there. */
    private static final List<KeyValueTable<?, ?>> OF_APPLY =
            List.of(Backlog.TABLE, TaskChunk.TABLE, TaskIndex.TABLE, NextNames.TABLE);

    private CommandRules() {}

    /** Checks that these nodes can be named in one request. */
    public static @Nullable Refusal nodeIds(List<String> nodeIds) {
        Refusal refusal = rows("nodes", nodeIds.size());
        for (int i = 0; i < nodeIds.size() && refusal == null; i++) {
            refusal = name("node id", nodeIds.get(i));
        }
        return refusal;
    }

    /**
     * The refusal of a heartbeat from unknown nodes, which never registered or were collected since. The list is not
     * empty.
     */
    public static Refusal notRegistered(List<String> nodeIds) {
        Refusal refusal = name("node id", nodeIds.get(0));
        return refusal != null
                ? refusal
                : firstOf(nodeIds, RefusalCode.NODE_NOT_REGISTERED, RefusalCode.NODES_NOT_REGISTERED);
    }

    static @Nullable Refusal submissions(Command.Submit command, ValidationContext context) {
        Refusal refusal = null;
        for (int i = 0; refusal == null && i < command.items().size(); i++) {
            refusal = submission(command.items().get(i).job(), context);
            refusal = refusal == null ? tasks(command.items().get(i)) : refusal;
        }
        return refusal;
    }

    private static @Nullable Refusal tasks(Submission item) {
        List<WaitingTask> tasks = item.tasks();
        if (tasks.isEmpty()) {
            return null;
        }
        boolean areTimed = tasks.getFirst().hasStartTime();
        int countMax = areTimed ? WaitingTask.TIMED_MAX : WaitingTask.LISTED_MAX;
        if (tasks.size() > countMax) {
            return Refusal.of(RefusalCode.TOO_MANY_ROWS, tasks.size(), "tasks", countMax);
        }
        boolean isValid = item.fields().size() == 1
                && TaskCommands.isPlainTask(item)
                && !WaitingTask.of(item.job()).hasStartTime();
        for (int i = 0; isValid && i < tasks.size(); i++) {
            WaitingTask task = tasks.get(i);
            isValid = task.hasValidName() && task.startMs() >= 0 && task.hasStartTime() == areTimed;
        }
        return isValid
                ? null
                : Refusal.of(RefusalCode.COMMAND_UNREADABLE, "its tasks are malformed; submit them with Engine.tasks");
    }

    static @Nullable Refusal dispatches(Command.Dispatch command, ValidationContext context) {
        Refusal refusal = null;
        for (int i = 0; refusal == null && i < command.items().size(); i++) {
            refusal = JobPolicy.checkOptionalPriority(command.items().get(i).priority());
        }
        return refusal;
    }

    static boolean hasPriority(Command.Dispatch command) {
        return command.items().stream().anyMatch(item -> item.priority() != 0);
    }

    private static @Nullable Refusal submission(Job job, ValidationContext context) {
        JobVersion current = context.view().job(job.key());
        return violated(
                RefusalCode.JOB_INVALID,
                SubmissionRules.refusal(job, current == null ? null : current.spec(), context.validJobs()));
    }

    /**
     * Why a region at {@code level} refuses the command, whoever sends it: its servers could not decode it, or would
     * store a limit or a setting without effect.
     */
    public static @Nullable Refusal levelOf(Command command, StateReads state, int level) {
        Refusal refusal = CommandTable.of(command).checkLevel(command, level);
        if (refusal == null && !ApplyRule.AMOUNTS_STAY_KNOWN.holdsAt(level) && writes(command, KnownAmounts.TABLE)) {
            return Refusal.of(RefusalCode.LEVEL_TOO_LOW, "declare or delete amounts");
        }
        if (refusal == null
                && !ApplyRule.POOLS_LIMIT_TIME.holdsAt(level)
                && (writes(command, TimeLimitSettings.OF_REGION) || writes(command, TimeLimitSettings.OF_POOLS))) {
            return Refusal.of(RefusalCode.LEVEL_TOO_LOW, TimeLimitSettings.ACTION);
        }
        if (refusal == null
                && command instanceof Command.ChangeMoves moves
                && !MoveCommands.isKnownAt(moves.operation(), level)) {
            return Refusal.of(RefusalCode.LEVEL_TOO_LOW, "track moves");
        }
        if (refusal == null && !ApplyRule.AMOUNTS_HAVE_NAMES.holdsAt(level) && writes(command, RegionLimits.TABLE)) {
            return Refusal.of(
                    RefusalCode.LEVEL_TOO_LOW, SpecSettings.LIMITS.field().action());
        }
        return refusal != null || level >= ApplyRule.NEWEST_LEVEL ? refusal : levelOfSettings(command, state, level);
    }

    private static @Nullable Refusal levelOfSettings(Command command, StateReads state, int level) {
        if (command instanceof Command.RegisterNodes registration) {
            return SettingLevels.ofNodes(registration.nodes(), level);
        }
        for (RequestedJob job : RequestedJob.allOf(command, state)) {
            Refusal refusal =
                    SettingLevels.ofVersion(job.spec(), state.job(job.spec().key()), level);
            if (refusal != null) {
                return refusal;
            }
        }
        Job child = childOf(command, state);
        return child == null ? null : SettingLevels.ofChild(child, level);
    }

    private static boolean writes(Command command, KeyValueTable<?, ?> table) {
        return command instanceof Command.WithKeyValues combined
                ? writes(combined.rows(), table)
                : command instanceof WriteKeyValues rows
                        && rows.writes().stream().anyMatch(write -> table.keyOf(write.key()) != null);
    }

    /** The parent that the command launches or dispatches, with the meta of the child; null if there is none. */
    private static @Nullable Job childOf(Command command, StateReads state) {
        if (command instanceof Command.Dispatch request && !request.isBatch()) {
            ChildRequest dispatch = request.items().get(0);
            JobVersion parent = state.job(dispatch.parent());
            return parent == null
                    ? null
                    : parent.spec().withMeta(OrderedCopy.overlay(parent.spec().meta(), dispatch.meta()));
        }
        JobVersion parent = command instanceof Command.LaunchPeriodic launch ? state.job(launch.parent()) : null;
        return parent == null ? null : parent.spec();
    }

    static @Nullable Refusal adoption(Command.AdoptWork command, ValidationContext context) {
        Refusal refusal = rows("jobs", command.jobs().size());
        for (int i = 0; refusal == null && i < command.jobs().size(); i++) {
            refusal = submission(command.jobs().get(i).job(), context);
        }
        return refusal;
    }

    static @Nullable Refusal stop(Command.StopJob command, ValidationContext context) {
        Refusal refusal = name("namespace", command.job().namespace());
        return refusal != null ? refusal : name("job id", command.job().id());
    }

    static @Nullable Refusal marks(Command.MarkAllocations command, ValidationContext context) {
        Refusal refusal = rows("allocations", command.ids().size());
        return refusal != null
                ? refusal
                : known(
                        command.ids(),
                        id -> context.view().allocation(id) != null,
                        RefusalCode.ALLOCATION_UNKNOWN,
                        RefusalCode.ALLOCATIONS_UNKNOWN);
    }

    static @Nullable Refusal registration(Command.RegisterNodes command, ValidationContext context) {
        if (command.options().has(DecisionFields.LOST_PARTS)) {
            return Refusal.of(RefusalCode.COMMAND_UNREADABLE, "only the leader decides what is lost; leave that out");
        }
        return violated(RefusalCode.NODE_INVALID, NodeRules.refusalOfNew(command.nodes()));
    }

    static @Nullable Refusal deregistration(Command.DeregisterJob command, ValidationContext context) {
        return stop(new Command.StopJob(command.job()), context);
    }

    static @Nullable Refusal drain(Command.DrainNodes command, ValidationContext context) {
        Refusal refusal = violated(RefusalCode.DRAIN_INVALID, command.spec().refusal());
        return refusal != null ? refusal : knownNodes(command.nodeIds(), context);
    }

    static @Nullable Refusal keyValues(WriteKeyValues command, ValidationContext context) {
        if (!context.view().follows(ApplyRule.KEEPS_ACLS)
                && command.writes().stream().anyMatch(AclRows::isChangedBy)) {
            return Refusal.of(RefusalCode.LEVEL_TOO_LOW, "use ACLs");
        }
        for (WriteKeyValues.Write write : command.writes()) {
            if (OF_APPLY.stream().anyMatch(table -> write.key().startsWith(table.prefix()))) {
                return violated(RefusalCode.KEY_INVALID, write.key() + " belongs to the engine; use another key");
            }
        }
        Refusal refusal = rows("keys", command.writes().size());
        return refusal != null ? refusal : violated(RefusalCode.KEY_INVALID, command.refusal());
    }

    static @Nullable Refusal withKeyValues(Command.WithKeyValues command, ValidationContext context) {
        Refusal refusal = CommandTable.of(command.command()).validate(command.command(), context);
        return refusal != null ? refusal : keyValues(command.rows(), context);
    }

    /**
     * Refuses a request that names an unknown node. Handlers skip missing nodes instead, because the leader's own
     * proposals may name rows that were just collected.
     */
    static @Nullable Refusal knownNodes(List<String> nodeIds, ValidationContext context) {
        Refusal refusal = nodeIds(nodeIds);
        return refusal != null
                ? refusal
                : known(nodeIds, context::hasNode, RefusalCode.NODE_UNKNOWN, RefusalCode.NODES_UNKNOWN);
    }

    static @Nullable Refusal ownRegistration(Command.RegisterNodes command, NodeScope scope) {
        for (Node node : command.nodes()) {
            Refusal refusal = scope.checkRegistration(node);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    /** Checks that a node writes only the task states of its own allocations. */
    static @Nullable Refusal ownTaskStates(WriteKeyValues command, NodeScope scope) {
        for (WriteKeyValues.Write write : command.writes()) {
            AllocationId id = TaskStateKeys.allocationOf(write.key());
            if (id == null
                    || (write.kind() != WriteKeyValues.Kind.DELETE
                            && scope.view().allocation(id) == null)
                    || write.value().lengthBytes() > TaskStateKeys.VALUE_MAX_BYTES) {
                return scope.forbidden();
            }
            Refusal refusal = scope.checkAllocation(id);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    /** Whether the job's rollout strategy has settings that level 0 does not know. */
    static boolean hasStrategy(Command.StageJob command) {
        Multiregion multiregion = command.spec().multiregion();
        return multiregion != null && !multiregion.isBasic();
    }

    /** Whether level 0 does not know the verb. */
    static boolean hasStrategyVerb(Command.MoveRollout command) {
        return switch (command.verb()) {
            case COMPLETE, HOLD, RESUME, DROP -> true;
            case RUN, PREPARE, COMMIT, UNBLOCK, FAIL, CANCEL, UNSTAGE -> false;
        };
    }

    private static @Nullable Refusal violated(RefusalCode code, String violation) {
        return violation.isEmpty() ? null : Refusal.of(code, violation);
    }

    private static <T> @Nullable Refusal known(
            List<T> ids, Predicate<T> exists, RefusalCode ofOne, RefusalCode ofSeveral) {
        List<T> unknown = ids.stream().filter(exists.negate()).toList();
        return unknown.isEmpty() ? null : firstOf(unknown, ofOne, ofSeveral);
    }

    private static Refusal firstOf(List<?> ids, RefusalCode ofOne, RefusalCode ofSeveral) {
        return ids.size() == 1 ? Refusal.of(ofOne, ids.get(0)) : Refusal.of(ofSeveral, ids.get(0), ids.size() - 1);
    }

    static @Nullable Refusal rows(String rows, int rowCount) {
        return rowCount > ROWS_MAX ? Refusal.of(RefusalCode.TOO_MANY_ROWS, rowCount, rows, ROWS_MAX) : null;
    }

    static @Nullable Refusal name(String kind, String name) {
        return name.length() > NAME_MAX_CHARS
                ? Refusal.of(RefusalCode.NAME_TOO_LONG, kind, name.length(), NAME_MAX_CHARS)
                : null;
    }
}
