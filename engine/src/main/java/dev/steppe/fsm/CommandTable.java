package dev.steppe.fsm;

import static dev.steppe.fsm.CommandType.row;

import dev.steppe.base.Invariant;
import dev.steppe.codec.CommandFormats;
import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Role;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.move.MoveCommands;
import dev.steppe.pipeline.GateCommands;
import dev.steppe.pipeline.RunEnds;
import dev.steppe.worker.SessionCommands;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One row for each type of command: its format in the log, the role and the tokens that may propose it, the level from
 * which it exists, what the leader validates before it proposes it, and the handler that applies it. Immutable, any
 * thread.
 */
public final class CommandTable {
    private static final Map<Class<?>, CommandType<?>> ROWS = byType(
            // Jobs
            row(CommandFormats.SUBMIT, Role.OPERATOR)
                    .refusingOldFields()
                    .needs(
                            Role.LEADER,
                            command ->
                                    command.isBatch() || !command.items().get(0).hasOptions())
                    .grantedBy((command, rights, view) ->
                            TokenRules.maySubmit(rights, command.items().get(0).job()))
                    .validatedBy(CommandRules::submissions)
                    .appliedWith((handlers, entry, command) -> handlers.jobs.submit(entry, command)),
            row(CommandFormats.STOP_JOB, Role.JOB_OWNER)
                    .grantedBy(
                            Capability.DEREGISTER_JOB, command -> command.job().namespace())
                    .validatedBy(CommandRules::stop)
                    .appliedBy((entry, command) -> JobCommands.stop(entry, command.job())),
            row(CommandFormats.STOP_JOBS, Role.LEADER)
                    .since(ApplyRule.STOPS_SHARE_ENTRIES, JobCommands.STOPS_ACTION)
                    .appliedBy(JobCommands::stopAll),
            row(CommandFormats.PURGE_JOB, Role.JOB_OWNER)
                    .grantedBy(Capability.PURGE_JOB, command -> command.job().namespace())
                    .appliedBy(JobCommands::purge),
            row(CommandFormats.DEREGISTER_JOB, Role.JOB_OWNER)
                    .admittedByJobPolicy()
                    .since(ApplyRule.REQUESTS_HAVE_OPTIONS, "stop a job with these options")
                    .validatedBy(CommandRules::deregistration)
                    .appliedBy(JobCommands::deregister),
            row(CommandFormats.SCALE_GROUP, Role.JOB_OWNER)
                    .admittedByJobPolicy()
                    .refusingOldFields()
                    .needs(Role.OPERATOR, command -> command.options().has(Command.ScaleGroup.EVENT))
                    .grantedBy(TokenRules::scale)
                    .appliedWith(JobRecords::scale),
            row(CommandFormats.RECORD_SCALING_EVENT, Role.OPERATOR)
                    .since(ApplyRule.DECIDES_DEPENDENT_WRITES, "record a scaling event")
                    .appliedBy(JobRecords::recordEvent),
            row(CommandFormats.REVERT_JOB, Role.JOB_OWNER)
                    .admittedByJobPolicy()
                    .grantedBy(TokenRules::revert)
                    .appliedWith((handlers, entry, command) -> handlers.versions.revert(entry, command)),
            row(CommandFormats.TAG_VERSION, Role.JOB_OWNER).appliedBy(VersionCommands::tag),
            row(CommandFormats.MARK_VERSION, Role.JOB_OWNER)
                    .since(ApplyRule.OPERATORS_MARK_VERSIONS, "mark a version as stable or unstable")
                    .appliedBy(VersionCommands::mark),
            row(CommandFormats.EVALUATE_JOB, Role.JOB_OWNER)
                    .grantedBy(Capability.EVALUATE_JOB, command -> command.job().namespace())
                    .appliedBy(VersionCommands::evaluate),
            row(CommandFormats.DISPATCH, Role.JOB_OWNER)
                    .refusingOldFields()
                    .needs(Role.LEADER, Command.Dispatch::isBatch)
                    .grantedBy(
                            Capability.DISPATCH_JOB,
                            command -> command.items().get(0).parent().namespace())
                    .since(ApplyRule.REQUESTS_HAVE_OPTIONS, ChildRequest.PRIORITY.action(), CommandRules::hasPriority)
                    .validatedBy(CommandRules::dispatches)
                    .appliedWith((handlers, entry, command) -> handlers.children.dispatch(entry, command)),
            row(CommandFormats.LAUNCH_PERIODIC, Role.OPERATOR)
                    .admittedByJobPolicy()
                    .refusingOldFields()
                    .appliedWith((handlers, entry, command) -> handlers.children.launch(entry, command)),
            row(CommandFormats.HOLD_JOB, Role.JOB_OWNER)
                    .grantedBy(Capability.SUBMIT_JOB, command -> command.job().namespace())
                    .since(ApplyRule.JOBS_HAVE_GATES, "hold jobs")
                    .appliedBy(GateCommands::hold),
            row(CommandFormats.RESUME_PIPELINE, Role.JOB_OWNER)
                    .grantedBy((command, rights, view) -> TokenRules.mayResume(rights, command.job(), view))
                    .since(ApplyRule.RUNS_HAVE_OUTCOMES, "resume a pipeline")
                    .admittedByJobPolicy()
                    .appliedBy(PipelineCommands::resume),
            row(CommandFormats.FORGET_OUTCOMES, Role.LEADER)
                    .since(ApplyRule.RUNS_HAVE_OUTCOMES, "forget the outcomes of jobs")
                    .appliedBy(RunEnds::forget),
            row(CommandFormats.SETTLE_DEPENDENCIES, Role.LEADER)
                    .since(ApplyRule.JOBS_HAVE_GATES, "settle the dependencies of jobs")
                    .appliedBy(PipelineCommands::settle),
            row(CommandFormats.ADOPT_JOBS, Role.OPERATOR)
                    .admittedByJobPolicy()
                    .since(ApplyRule.ADOPTS_AND_MOVES, "adopt running work")
                    .validatedBy((command, context) -> CommandRules.adoption(Command.AdoptWork.of(command), context))
                    .appliedBy((entry, command) -> Adoption.apply(entry, Command.AdoptWork.of(command))),
            row(CommandFormats.ADOPT_WORK, Role.OPERATOR)
                    .admittedByJobPolicy()
                    .since(ApplyRule.ADOPTS_FINISHED_WORK, Adoption.FINISHED_ACTION)
                    .validatedBy(CommandRules::adoption)
                    .appliedBy(Adoption::apply),
            // Evaluations, plans and allocations
            row(CommandFormats.TIME_OUT_ALLOCATIONS, Role.LEADER)
                    .since(ApplyRule.SERVERS_ENFORCE_TIME_LIMITS, "enforce time limits on its servers")
                    .appliedBy(TimeLimits::apply),
            row(CommandFormats.CREATE_EVALUATIONS, Role.LEADER).appliedBy(EvaluationCommands::create),
            row(CommandFormats.CONCLUDE_EVALUATIONS, Role.LEADER).appliedBy(EvaluationCommands::conclude),
            row(CommandFormats.COMMIT_PLANS, Role.LEADER)
                    .appliedWith((handlers, entry, command) -> handlers.plans.commit(entry, command)),
            row(CommandFormats.REPORT, Role.NODE)
                    .validatedBy(ReportRules::report)
                    .scopedBy(ReportRules::ownNode)
                    .appliedWith(HandOver::report),
            row(CommandFormats.MARK_ALLOCATIONS, Role.OPERATOR)
                    .since(
                            ApplyRule.REQUESTS_HAVE_OPTIONS,
                            "skip shutdown delays",
                            command -> command.transition().noShutdownDelay())
                    .validatedBy(CommandRules::marks)
                    .appliedBy(ReportCommands::mark),
            row(CommandFormats.OPEN_SESSION, Role.OPERATOR)
                    .since(ApplyRule.WORKERS_HAVE_SESSIONS, "serve workers")
                    .appliedBy(
                            (entry, command) -> SessionCommands.open(entry, command, new NestedSessionCommands(entry))),
            row(CommandFormats.SYNC_SESSION, Role.OPERATOR)
                    .since(ApplyRule.WORKERS_HAVE_SESSIONS, "serve workers")
                    .validatedBy(ReportRules::sync)
                    .appliedWith(HandOver::sync),
            row(CommandFormats.CHANGE_MOVES, Role.OPERATOR)
                    .since(ApplyRule.ADOPTS_AND_MOVES, "move allocations")
                    .appliedBy(MoveCommands::apply),
            row(CommandFormats.QUEUE_MOVES, Role.OPERATOR)
                    .since(ApplyRule.MOVES_SECURE_SUCCESSORS, "move allocations")
                    .appliedBy(MoveCommands::apply),
            // Deployments and rollouts
            row(CommandFormats.PROMOTE_DEPLOYMENT, Role.JOB_OWNER)
                    .grantedBy(TokenRules::promote)
                    .appliedBy(DeploymentCommands::promote),
            row(CommandFormats.PAUSE_DEPLOYMENT, Role.JOB_OWNER)
                    .grantedBy(TokenRules::pause)
                    .appliedBy(DeploymentCommands::pause),
            row(CommandFormats.FAIL_DEPLOYMENT, Role.LEADER).appliedBy(DeploymentCommands::fail),
            row(CommandFormats.STAGE_JOB, Role.REGION)
                    .admittedByJobPolicy()
                    .refusingOldFields()
                    .since(ApplyRule.ROLLOUTS_HAVE_STRATEGIES, "use this rollout strategy", CommandRules::hasStrategy)
                    .appliedWith((handlers, entry, command) -> handlers.rollouts.stage(entry, command)),
            row(CommandFormats.MOVE_ROLLOUT, Role.REGION)
                    .since(
                            ApplyRule.ROLLOUTS_HAVE_STRATEGIES,
                            "complete, pause, resume or drop its part of a rollout",
                            CommandRules::hasStrategyVerb)
                    .appliedBy(RolloutCommands::move),
            row(CommandFormats.STOP_GLOBALLY, Role.REGION)
                    .since(ApplyRule.STOPS_GLOBALLY, "stop a job for another region")
                    .appliedBy(GlobalStopCommands::stop),
            row(CommandFormats.REFRESH_STALL, Role.LEADER).appliedBy(RolloutCommands::refreshStall),
            // Nodes
            row(CommandFormats.REGISTER_NODES, Role.NODE)
                    .validatedBy(CommandRules::registration)
                    .scopedBy(CommandRules::ownRegistration)
                    .appliedBy(NodeCommands::register),
            row(CommandFormats.SET_NODE_STATUS, Role.OPERATOR)
                    .validatedBy((command, context) -> CommandRules.knownNodes(command.nodeIds(), context))
                    .appliedBy(NodeCommands::setStatus),
            row(CommandFormats.SET_ELIGIBILITY, Role.OPERATOR)
                    .grantedBy(Capability.NODE_WRITE)
                    .validatedBy((command, context) -> CommandRules.knownNodes(command.nodeIds(), context))
                    .appliedBy(NodeCommands::setEligibility),
            row(CommandFormats.DRAIN_NODES, Role.OPERATOR)
                    .grantedBy(Capability.NODE_WRITE)
                    .since(ApplyRule.DRAINS_EMPTY_NODES, "drain nodes")
                    .validatedBy(CommandRules::drain)
                    .appliedBy(DrainCommands::drain),
            row(CommandFormats.CANCEL_DRAIN, Role.OPERATOR)
                    .since(ApplyRule.REQUESTS_HAVE_OPTIONS, "annotate the end of a drain")
                    .validatedBy((command, context) ->
                            CommandRules.knownNodes(command.eligibility().nodeIds(), context))
                    .appliedBy(DrainCommands::cancel),
            row(CommandFormats.FINISH_DRAIN, Role.LEADER)
                    .since(ApplyRule.DRAINS_EMPTY_NODES, "drain nodes")
                    .appliedBy(DrainCommands::finish),
            row(CommandFormats.PURGE_NODE, Role.OPERATOR)
                    .grantedBy(Capability.NODE_WRITE)
                    .since(ApplyRule.OPERATORS_PURGE_NODES, "purge nodes")
                    .validatedBy((command, context) -> CommandRules.knownNodes(List.of(command.nodeId()), context))
                    .appliedBy(NodeCommands::purge),
            // Settings and stored values
            row(CommandFormats.SET_SCHEDULER_CONFIG, Role.OPERATOR)
                    .grantedBy(Capability.OPERATOR_WRITE)
                    .appliedBy(SettingCommands::config),
            row(CommandFormats.PUT_NODE_POOL, Role.OPERATOR)
                    .grantedBy(
                            Capability.NODE_POOL_WRITE,
                            command -> command.pool().name())
                    .appliedBy(NodePools::put),
            row(CommandFormats.DROP_NODE_POOL, Role.OPERATOR)
                    .grantedBy(Capability.NODE_POOL_DELETE, Command.DropNodePool::name)
                    .since(ApplyRule.KEEPS_KEY_VALUES, "delete node pools")
                    .appliedBy(NodePools::drop),
            row(CommandFormats.PUT_VOLUME, Role.OPERATOR)
                    .grantedBy(TokenRules::putVolume)
                    .appliedBy(SettingCommands::volume),
            row(CommandFormats.DROP_VOLUME, Role.OPERATOR)
                    .grantedBy(TokenRules::dropVolume)
                    .appliedBy(SettingCommands::dropVolume),
            row(CommandFormats.WRITE_KEY_VALUES, Role.OPERATOR)
                    .grantedBy(TokenRules::keyValues)
                    .since(ApplyRule.KEEPS_KEY_VALUES, "store key-values")
                    .validatedBy(CommandRules::keyValues)
                    .scopedBy(CommandRules::ownTaskStates)
                    .appliedBy(KeyValueCommands::write),
            row(CommandFormats.WITH_KEY_VALUES, Role.OPERATOR)
                    .grantedBy(TokenRules::withKeyValues)
                    .since(ApplyRule.COMMANDS_COMMIT_TOGETHER, "commit a command together with key-values")
                    .validatedBy(CommandRules::withKeyValues)
                    .appliedWith(KeyValueCommands::writeWith),
            row(CommandFormats.CHANGE_VARIABLE, Role.OPERATOR)
                    .since(ApplyRule.DECIDES_DEPENDENT_WRITES, "change or lock a variable in one step")
                    .appliedBy(KeyValueCommands::changeVariable),
            row(CommandFormats.DECLARE_NAMESPACES, Role.LEADER)
                    .since(ApplyRule.JOBS_PASS_ADMISSION, "declare namespaces")
                    .appliedBy(Namespaces::declare),
            row(CommandFormats.RAISE_LEVEL, Role.LEADER).appliedBy(SettingCommands::level),
            row(CommandFormats.STAGE_SNAPSHOT, Role.OPERATOR)
                    .since(ApplyRule.RESTORES_SNAPSHOTS, "restore a snapshot")
                    .appliedBy(SnapshotCommands::stage),
            row(CommandFormats.RESTORE_SNAPSHOT, Role.OPERATOR)
                    .since(ApplyRule.RESTORES_SNAPSHOTS, "restore a snapshot")
                    .appliedWith((handlers, entry, command) -> handlers.snapshots.restore(entry, command)),
            row(CommandFormats.BEGIN_EPOCH, Role.LEADER)
                    .since(ApplyRule.KEEPS_TIMELINE, "keep times")
                    .appliedWith((handlers, entry, command) -> handlers.epochs.begin(entry, command)),
            row(CommandFormats.COLLECT, Role.LEADER)
                    .appliedWith((handlers, entry, command) -> handlers.collections.collect(entry, command)));

    private CommandTable() {}

    /** The row of {@code command}; allocates nothing. */
    public static CommandType<?> of(Command command) {
        return of(command.getClass());
    }

    static CommandType<?> of(Class<?> type) {
        CommandType<?> row = ROWS.get(type);
        if (row == null) {
            throw Invariant.broken("the command table has no row for a command type", type.getName());
        }
        return row;
    }

    private static Map<Class<?>, CommandType<?>> byType(CommandType<?>... rows) {
        Map<Class<?>, CommandType<?>> byType = new HashMap<>(); // look-up only, never iterated
        for (CommandType<?> row : rows) {
            if (byType.put(row.type(), row) != null) {
                throw Invariant.broken(
                        "a table of commands has two rows for one command type",
                        row.type().getName());
            }
        }
        return byType;
    }
}
