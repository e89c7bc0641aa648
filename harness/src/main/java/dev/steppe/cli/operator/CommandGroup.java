package dev.steppe.cli.operator;

import dev.steppe.cli.agent.ServerRestoreCommand;
import dev.steppe.console.Console;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A word such as {@code job} that needs another one behind it. */
@Command(mixinStandardHelpOptions = true, exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public abstract class CommandGroup implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "what about the " + spec.name() + "? name one of "
                        + String.join(", ", spec.subcommands().keySet()));
    }

    /** {@code steppe job} */
    @Command(
            name = "job",
            description = "Submits, shows and changes jobs.",
            subcommands = {
                JobRunCommand.class,
                JobPlanCommand.class,
                JobValidateCommand.class,
                JobStatusCommand.class,
                JobInspectCommand.class,
                JobHistoryCommand.class,
                QueueCommand.class,
                JobStopCommand.class,
                JobStartCommand.class,
                PipelineCommands.Resume.class,
                PipelineCommands.Hold.class,
                PipelineCommands.Release.class,
                JobRevertCommand.class,
                JobScaleCommand.class,
                JobDispatchCommand.class,
                PeriodicJobs.class,
                JobEvalCommand.class,
                JobActionCommand.class,
                JobPromoteCommand.class
            })
    public static final class Jobs extends CommandGroup {}

    /** {@code steppe job periodic} */
    @Command(name = "periodic", description = "Launches periodic jobs.", subcommands = JobPeriodicForceCommand.class)
    static final class PeriodicJobs extends CommandGroup {}

    /** {@code steppe node} */
    @Command(
            name = "node",
            description = "Shows nodes and takes them out of service.",
            subcommands = {
                NodeStatusCommand.class,
                NodeDrainCommand.class,
                NodeEligibilityCommand.class,
                NodeConfirmSizeCommand.class,
                RemovalCommands.NodePurge.class,
                RemovalCommands.NodeFiles.class,
                NodeMetadata.class,
                NodePools.class
            })
    public static final class Nodes extends CommandGroup {}

    /** {@code steppe node meta} */
    @Command(
            name = "meta",
            description = "Shows and changes the metadata of a node.",
            subcommands = {NodeMetaCommands.Read.class, NodeMetaCommands.Apply.class})
    static final class NodeMetadata extends CommandGroup {}

    /** {@code steppe node pool} */
    @Command(
            name = "pool",
            description = "Shows and changes node pools.",
            subcommands = {
                NodePoolCommands.All.class,
                NodePoolCommands.Info.class,
                NodePoolCommands.Nodes.class,
                NodePoolCommands.Jobs.class,
                NodePoolCommands.Apply.class,
                NodePoolCommands.Delete.class
            })
    static final class NodePools extends CommandGroup {}

    /** {@code steppe service} */
    @Command(
            name = "service",
            description = "Shows where the services of jobs run.",
            subcommands = {ServiceCommands.All.class, ServiceCommands.Info.class, ServiceCommands.Delete.class})
    public static final class Services extends CommandGroup {}

    /** {@code steppe namespace} */
    @Command(
            name = "namespace",
            description = "Shows and changes namespaces.",
            subcommands = {
                NamespaceCommands.All.class,
                NamespaceCommands.Status.class,
                NamespaceCommands.Inspect.class,
                NamespaceCommands.Apply.class,
                NamespaceCommands.Delete.class
            })
    public static final class Namespaces extends CommandGroup {}

    /** {@code steppe quota} */
    @Command(
            name = "quota",
            description = "Shows and changes the quotas of namespaces.",
            subcommands = {
                QuotaCommands.Init.class,
                QuotaCommands.All.class,
                QuotaCommands.Status.class,
                QuotaCommands.Inspect.class,
                QuotaCommands.Apply.class,
                QuotaCommands.Delete.class
            })
    public static final class Quotas extends CommandGroup {}

    /** {@code steppe scaling} */
    @Command(name = "scaling", description = "Shows what autoscalers read.", subcommands = ScalingPolicies.class)
    public static final class Autoscaling extends CommandGroup {}

    /** {@code steppe scaling policy} */
    @Command(
            name = "policy",
            description = "Shows the scaling blocks of jobs.",
            subcommands = {ScalingPolicyCommands.All.class, ScalingPolicyCommands.Info.class})
    static final class ScalingPolicies extends CommandGroup {}

    /** {@code steppe volume} */
    @Command(
            name = "volume",
            description = "Shows, creates and removes volumes.",
            subcommands = {
                VolumeStatusCommand.class,
                VolumeCommands.Create.class,
                VolumeCommands.Register.class,
                VolumeCommands.Delete.class,
                VolumeCommands.Deregister.class
            })
    public static final class Volumes extends CommandGroup {}

    /** {@code steppe alloc} */
    @Command(
            name = "alloc",
            description = "Shows, stops and restarts allocations, reads their logs, and runs commands in them.",
            subcommands = {
                AllocStatusCommand.class,
                AllocLogsCommand.class,
                AllocStopCommand.class,
                AllocTasksCommand.Restart.class,
                AllocTasksCommand.Signal.class,
                AllocExecCommand.class,
                RemovalCommands.AllocationFiles.class
            })
    public static final class Allocations extends CommandGroup {}

    /** {@code steppe deployment} */
    @Command(
            name = "deployment",
            description = "Shows deployments and decides about them.",
            subcommands = {
                DeploymentStatusCommand.class,
                DeploymentPromoteCommand.class,
                DeploymentVerbCommand.Fail.class,
                DeploymentVerbCommand.Pause.class,
                DeploymentVerbCommand.Resume.class,
                DeploymentVerbCommand.Unblock.class
            })
    public static final class Deployments extends CommandGroup {}

    /** {@code steppe var} */
    @Command(
            name = "var",
            description = "Writes and reads variables, which are kept encrypted.",
            subcommands = {VarPutCommand.class, VarGetCommand.class, VarListCommand.class, VarPurgeCommand.class})
    public static final class Variables extends CommandGroup {}

    /** {@code steppe eval} */
    @Command(
            name = "eval",
            description = "Shows evaluations: what the scheduler did, and why.",
            subcommands = {EvalListCommand.class, EvalStatusCommand.class})
    public static final class Evaluations extends CommandGroup {}

    /** {@code steppe server} */
    @Command(
            name = "server",
            description = "Shows servers, joins regions, and restores a lost region.",
            subcommands = {
                ServerMembersCommand.class,
                ServerJoinCommand.class,
                ServerForceLeaveCommand.class,
                ServerRestoreCommand.class
            })
    public static final class Servers extends CommandGroup {}

    /** {@code steppe operator} */
    @Command(
            name = "operator",
            description = "Changes the servers of a region and how it schedules, saves its state, and calls any route.",
            subcommands = {
                RaftGroup.class,
                Autopilot.class,
                Scheduling.class,
                SnapshotCommands.class,
                AmountCommand.class,
                LimitCommand.class,
                RebalanceCommand.class,
                KeyringCommands.class,
                VariablesKeyCommands.class,
                ApiCommand.class
            })
    public static final class Operators extends CommandGroup {}

    /** {@code steppe operator raft} */
    @Command(
            name = "raft",
            description = "Shows and changes the region's Raft group.",
            subcommands = {
                RaftListPeersCommand.class,
                RaftAddPeerCommand.class,
                RaftPeerCommand.Remove.class,
                RaftPeerCommand.Transfer.class
            })
    static final class RaftGroup extends CommandGroup {}

    /** {@code steppe operator autopilot} */
    @Command(
            name = "autopilot",
            description = "Shows and sets when servers count as healthy, and whether dead ones are removed.",
            subcommands = {AutopilotConfigCommand.Show.class, AutopilotConfigCommand.Change.class})
    static final class Autopilot extends CommandGroup {}

    /** {@code steppe operator scheduler} */
    @Command(
            name = "scheduler",
            description = "Shows and sets how the region schedules.",
            subcommands = {SchedulerConfigCommand.Show.class, SchedulerConfigCommand.Change.class})
    static final class Scheduling extends CommandGroup {}

    /** {@code steppe system} */
    @Command(name = "system", description = "Maintains a region.", subcommands = SystemCollectCommand.class)
    public static final class Systems extends CommandGroup {}

    /** {@code steppe rollout} */
    @Command(
            name = "rollout",
            description = "Shows and steers rollouts over several regions.",
            subcommands = {
                RolloutStatusCommand.class,
                RolloutVerbCommand.Hold.class,
                RolloutVerbCommand.Resume.class,
                RolloutVerbCommand.Release.class,
                RolloutRetryCommand.class,
                RolloutVerbCommand.Abort.class,
                RolloutStopsCommand.class
            })
    public static final class Rollouts extends CommandGroup {}
}
