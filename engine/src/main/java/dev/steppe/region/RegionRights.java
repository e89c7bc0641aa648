package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.fsm.TokenRules;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.RolloutGrant;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.RegionMessage.CommandRequest;
import dev.steppe.region.RegionMessage.JobRequest;
import dev.steppe.region.RegionMessage.ViewRequest;
import dev.steppe.region.spi.RolloutIntent.Look;
import dev.steppe.state.StateView;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a region with ACLs allows another region ({@code engine/docs/jobs/rollouts.md#tokens}): what a global token may
 * do by this region's own tables, and what a rollout needs that was staged here. A denial is a reason; empty means
 * allowed.
 *
 * @param from the requesting region
 * @param tokenHash the token hash of the request
 */
record RegionRights(String from, String tokenHash, StateView view, long wallTimeMs) {
    private static final String NOTHING_GRANTED = "the region has no part in a rollout that was staged here";

    /**
     * The token hash that the region of {@code view} sends with a stop or a catch-up, for a token that it checked
     * earlier.
     */
    static String vouched(String tokenHash, StateView view) {
        boolean isDeleted = !tokenHash.isEmpty()
                && AclTables.marker(view) != null
                && AclTables.rightsOfHash(view, tokenHash).token() == null;
        return isDeleted ? JobRequest.DELETED_TOKEN : tokenHash;
    }

    String denial(JobRequest request) {
        if (request instanceof ViewRequest look) {
            return lookDenial(look);
        }
        Command command = ((CommandRequest) request).command();
        Command.StageJob stage = IntentRules.stageOf(command);
        if (stage != null) {
            return tokenDenial(rights -> TokenRules.mayRollOut(rights, stage.spec(), view));
        }
        if (command instanceof Command.StopGlobally global) {
            Capability needed = TokenRules.capabilityOf(global.stop());
            JobKey job = global.stop().job();
            return stopDenial(job, global.stop().purge(), rights -> rights.allows(needed, job.namespace()));
        }
        return command instanceof Command.MoveRollout move ? moveDenial(move) : NOTHING_GRANTED;
    }

    /**
     * Why a view is denied; empty if it is allowed. A probe comes from a user, or from a superseded region. A watcher
     * that names a rollout has a part in it, and must learn if the rollout is missing.
     */
    private String lookDenial(ViewRequest look) {
        JobKey job = look.job();
        boolean isAbsent = view.job(job) == null && view.deploymentsOfJob(job).isEmpty();
        boolean namesRollout = !look.rolloutId().isEmpty() && !look.rolloutId().equals(Look.NEWEST_STARTED);
        return isAbsent || namesRollout || sharesJob(job) || isDropped(job)
                ? ""
                : tokenDenial(rights -> rights.allowsAnything(Capability.Scope.NAMESPACE, job.namespace()));
    }

    private String moveDenial(Command.MoveRollout move) {
        String namespace = move.job().namespace();
        if (move.verb() == RolloutVerb.DROP) {
            return stopDenial(
                    move.job(),
                    false,
                    rights -> rights.allows(Capability.REGISTER_JOB, namespace)
                            || rights.allows(Capability.REVERT_JOB, namespace));
        }
        if (move.reason() == StatusReason.OPERATOR) {
            return tokenDenial(rights -> rights.allows(TokenRules.capabilityOf(move.verb()), namespace));
        }
        return isGranted(RegionViews.rolloutDeployment(view, move.job(), move.rolloutId())) ? "" : NOTHING_GRANTED;
    }

    /**
     * Why a stop is denied; empty if it is allowed. A stop may arrive long after its sender has checked the token.
     * Expiry therefore does not count, and once the sender has lost the token too, it suffices that the sender shares
     * the job. A token that only this region lacks may have been revoked here.
     */
    private String stopDenial(JobKey job, boolean isPurged, Predicate<Rights> isSufficient) {
        JobVersion current = view.job(job);
        boolean isLeft = current != null && current.spec().multiregion() != null && (isPurged || !current.stopped());
        if (!isLeft && view.staged(job) == null) {
            return "";
        }
        return tokenHash.equals(JobRequest.DELETED_TOKEN) && sharesJob(job)
                ? ""
                : denial(AclTables.rightsOfHash(view, tokenHash), isSufficient);
    }

    private String tokenDenial(Predicate<Rights> isSufficient) {
        return denial(AclTables.rightsOfHash(view, tokenHash).at(wallTimeMs), isSufficient);
    }

    private String denial(Rights rights, Predicate<Rights> isSufficient) {
        if (AclTables.marker(view) == null) {
            return "the region awaits its first copy of the authoritative region, or the bootstrap of its ACLs";
        }
        if (tokenHash.isEmpty()) {
            return "the request has no global token; send it with one to a region that has ACLs";
        }
        if (rights.status() == Rights.Status.EXPIRED) {
            return "the token has expired";
        }
        if (!TokenRules.isGlobal(rights)) {
            return "the token was deleted or has not been replicated yet";
        }
        return isSufficient.test(rights) ? "" : "the policies of the token do not allow it";
    }

    /** Whether the sender is a region of the current or a staged version, or has coordinated the newest rollout. */
    private boolean sharesJob(JobKey job) {
        JobVersion current = view.job(job);
        StagedSpec staged = view.staged(job);
        return (current != null && listsSender(current.spec()))
                || (staged != null && listsSender(staged.spec()))
                || isGranted(RegionViews.rolloutDeployment(view, job, ""));
    }

    /** Whether the newest rollout drops the sender, which keeps its own version until that rollout has ended. */
    private boolean isDropped(JobKey job) {
        Deployment newest = RegionViews.rolloutDeployment(view, job, "");
        RolloutMembership rollout = newest == null ? null : newest.membership();
        return rollout != null && rollout.formerRegions().contains(from);
    }

    private boolean listsSender(Job spec) {
        Multiregion multiregion = spec.multiregion();
        return multiregion != null && multiregion.regionNames().contains(from);
    }

    /** Whether the sender is a region of the deployment's rollout, or its coordinator. */
    private boolean isGranted(@Nullable Deployment deployment) {
        RolloutMembership rollout = deployment == null ? null : deployment.membership();
        if (deployment == null || rollout == null) {
            return false;
        }
        RolloutGrant grant = RolloutGrant.of(view, deployment.job(), rollout.rolloutId());
        return rollout.regions().contains(from)
                || (grant != null && grant.coordinator().equals(from));
    }
}
