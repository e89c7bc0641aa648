package dev.steppe.fsm;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Kind;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.keyvalue.TimeLimitSettings;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.volume.Volume;
import dev.steppe.pipeline.Pipeline;
import dev.steppe.state.StateView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rights that a client token needs for the commands that require more than one capability. Stateless, any thread.
 */
public final class TokenRules {
    private TokenRules() {}

    /** Whether the rights cover the job's namespace and volumes; a job of several regions needs a global token. */
    public static boolean maySubmit(Rights rights, Job job) {
        return rights.allows(Capability.REGISTER_JOB, job.key().namespace())
                && mayMount(rights, job)
                && (job.multiregion() == null || isGlobal(rights));
    }

    /** Whether the rights cover the submission of each job that resuming the pipeline of {@code job} would run. */
    public static boolean mayResume(Rights rights, JobKey job, StateView view) {
        if (!rights.allows(Capability.REGISTER_JOB, job.namespace())) {
            return false;
        } else if (rights.status() == Rights.Status.DISABLED || rights.isManagement()) {
            return true; // Spares the reading of the pipeline.
        }
        Pipeline pipeline = new Pipeline(view, job, spec -> null);
        pipeline.read(Integer.MAX_VALUE);
        return pipeline.undone().values().stream().allMatch(step -> mayMount(rights, step.spec()));
    }

    /** Whether the rights are those of a global token, or ACLs are off. */
    public static boolean isGlobal(Rights rights) {
        AclToken token = rights.token();
        return rights.status() == Rights.Status.DISABLED
                || (token != null && token.spec().isGlobal());
    }

    /**
     * Whether the rights cover a rollout of {@code job}, a submission or a region's copy. The right to revert suffices
     * if the region keeps a version of the same submission.
     */
    public static boolean mayRollOut(Rights rights, Job job, StateView view) {
        if (maySubmit(rights, job)) {
            return true;
        }
        Job submission = Objects.requireNonNullElse(Interpolation.submissionOf(job), job);
        return isGlobal(rights)
                && rights.allows(Capability.REVERT_JOB, job.key().namespace())
                && mayMount(rights, job)
                && view.jobVersions(job.key()).stream()
                        .anyMatch(kept -> isSameButForStrategy(Interpolation.submissionOf(kept.spec()), submission));
    }

    /**
     * Whether the jobs differ at most in their strategy. The defaults of the strategy may have changed since the kept
     * version was submitted.
     */
    private static boolean isSameButForStrategy(@Nullable Job kept, Job job) {
        Multiregion before = kept == null ? null : kept.multiregion();
        Multiregion now = job.multiregion();
        return before != null
                && now != null
                && job.withMultiregion(new Multiregion(before.strategy(), now.regions()))
                        .equals(kept);
    }

    /** The capability that an operator needs to request {@code verb} of a region. */
    public static Capability capabilityOf(RolloutVerb verb) {
        return switch (verb) {
            case HOLD, RESUME -> Capability.PAUSE_DEPLOYMENT;
            case COMPLETE, UNBLOCK -> Capability.UNBLOCK_DEPLOYMENT;
            case FAIL -> Capability.FAIL_DEPLOYMENT;
            case CANCEL, UNSTAGE -> Capability.CANCEL_DEPLOYMENT;
            case RUN, PREPARE, COMMIT, DROP -> Capability.SUBMIT_JOB;
        };
    }

    /**
     * The capability that an operator needs for a command to the rollout watcher, which may know more verbs than these.
     */
    public static Capability capabilityOf(String verb) {
        return switch (verb) {
            case "status" -> Capability.READ_JOB;
            case "hold", "resume" -> Capability.PAUSE_DEPLOYMENT;
            case "release" -> Capability.UNBLOCK_DEPLOYMENT;
            case "abort" -> Capability.FAIL_DEPLOYMENT;
            default -> Capability.SUBMIT_JOB;
        };
    }

    /** The capability that a stop or purge needs. */
    public static Capability capabilityOf(Command.DeregisterJob stop) {
        return stop.purge() ? Capability.PURGE_JOB : Capability.DEREGISTER_JOB;
    }

    private static boolean mayMount(Rights rights, Job job) {
        for (TaskGroup group : job.groups()) {
            for (VolumeAsk volume : group.needs().volumes()) {
                boolean isAllowed = volume.kind() == VolumeAsk.Kind.HOST
                        ? rights.allows(
                                volume.readOnly() ? Capability.MOUNT_READONLY : Capability.MOUNT_READWRITE,
                                volume.source())
                        : rights.allows(Capability.CSI_MOUNT_VOLUME, job.key().namespace())
                                && rights.allows(Capability.PLUGIN_READ);
                if (!isAllowed) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Whether the rights cover a revert. The earlier version may mount volumes that the current version does not. */
    public static boolean revert(Command.RevertJob command, Rights rights, StateView view) {
        JobVersion version = view.jobVersion(command.job(), command.version());
        return rights.allows(Capability.REVERT_JOB, command.job().namespace())
                && (version == null || mayMount(rights, version.spec()));
    }

    static boolean scale(Command.ScaleGroup command, Rights rights, StateView view) {
        String namespace = command.job().namespace();
        return rights.allows(Capability.SCALE_JOB, namespace) || rights.allows(Capability.SUBMIT_JOB, namespace);
    }

    static boolean promote(Command.PromoteDeployment command, Rights rights, StateView view) {
        return allows(rights, Capability.PROMOTE_DEPLOYMENT, view.deployment(command.deploymentId()));
    }

    static boolean pause(Command.PauseDeployment command, Rights rights, StateView view) {
        return allows(rights, Capability.PAUSE_DEPLOYMENT, view.deployment(command.deploymentId()));
    }

    private static boolean allows(Rights rights, Capability capability, @Nullable Deployment deployment) {
        return deployment != null && rights.allows(capability, deployment.job().namespace());
    }

    static boolean putVolume(Command.PutVolume command, Rights rights, StateView view) {
        Volume volume = command.volume();
        return mayChange(rights, volume, Capability.HOST_VOLUME_REGISTER)
                && mayChange(
                        rights,
                        Objects.requireNonNullElse(view.volume(volume.namespace(), volume.id()), volume),
                        Capability.HOST_VOLUME_REGISTER);
    }

    static boolean dropVolume(Command.DropVolume command, Rights rights, StateView view) {
        Volume volume = view.volume(command.namespace(), command.id());
        return volume != null && mayChange(rights, volume, Capability.HOST_VOLUME_DELETE);
    }

    private static boolean mayChange(Rights rights, Volume volume, Capability ofHostVolume) {
        return rights.allows(
                volume.kind() == Volume.Kind.HOST ? ofHostVolume : Capability.CSI_WRITE_VOLUME, volume.namespace());
    }

    static boolean withKeyValues(Command.WithKeyValues command, Rights rights, StateView view) {
        return CommandTable.of(command.command()).isGranted(command.command(), rights, view)
                && keyValues(command.rows(), rights, view);
    }

    static boolean keyValues(Command.WriteKeyValues command, Rights rights, StateView view) {
        return !command.writes().isEmpty() && command.writes().stream().allMatch(write -> mayWrite(rights, write));
    }

    /** Whether the rights cover the write. A table that is not named here needs a management token. */
    private static boolean mayWrite(Rights rights, Write write) {
        String pool = QueueSettings.OF_POOLS.keyOf(write.key());
        pool = pool != null ? pool : TimeLimitSettings.OF_POOLS.keyOf(write.key());
        if (pool != null) {
            return rights.allows(Capability.NODE_POOL_WRITE, pool)
                    || (write.kind() == Kind.DELETE && rights.allows(Capability.NODE_POOL_DELETE, pool));
        }
        return (RegionLimits.TABLE.keyOf(write.key()) != null && rights.allows(Capability.OPERATOR_WRITE))
                || (KnownAmounts.TABLE.keyOf(write.key()) != null && rights.allows(Capability.OPERATOR_WRITE))
                || (Quota.TABLE.keyOf(write.key()) != null && rights.allows(Capability.QUOTA_WRITE))
                || (TimeLimitSettings.OF_REGION.keyOf(write.key()) != null && rights.allows(Capability.OPERATOR_WRITE))
                || (QueueSettings.POLICY.keyOf(write.key()) != null && rights.allows(Capability.OPERATOR_WRITE))
                || (QueueSettings.OF_REGION.keyOf(write.key()) != null && rights.allows(Capability.OPERATOR_WRITE));
    }
}
