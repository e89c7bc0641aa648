package dev.steppe.region;

import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.RegionMessage.Hint;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.TreeMap;

/**
 * Detects changes of the own region's rollouts: reports every change to the watcher, and sends a hint to other regions
 * if the change concerns them. Owned by {@link FederationState}.
 */
final class RolloutChanges {
    /** The most deployments that are reported at once after a start; there may be more than the watcher can accept. */
    private static final int PAGE_MAX_COUNT = 256;

    private final RegionDirectory directory;
    private final CatchUps catchUps;
    /** The last reported state of each deployment that is not terminal, by id. */
    private final TreeMap<Long, Deployment> reported = new TreeMap<>();

    /** Deployments that are still to be reported, by id. */
    private final ArrayDeque<Long> toTell = new ArrayDeque<>();

    private long seenIndex;

    RolloutChanges(RegionDirectory directory, CatchUps catchUps) {
        this.catchUps = catchUps;
        this.directory = directory;
    }

    /**
     * Begins to report everything that is open, and what other regions may still have to react to: the watcher of a new
     * leader knows nothing. After the first page, {@link #tellMore} continues.
     */
    void start(StateView view, FederationOutput output) {
        reported.clear();
        toTell.clear();
        seenIndex = view.index();
        view.forEachOpenDeployment(deployment -> toTell.add(deployment.id()));
        view.forEachDeployedJob(job -> {
            Deployment newest = RegionViews.rolloutDeployment(view, job, "");
            if (newest != null && newest.status().isTerminal() && mayConcernOthers(newest)) {
                toTell.add(newest.id());
            }
        });
        tellMore(view, output);
    }

    private static boolean mayConcernOthers(Deployment ended) {
        RolloutMembership membership = ended.membership();
        boolean mayDrop = membership != null
                && ended.status() == DeploymentStatus.SUCCESSFUL
                && !membership.formerRegions().isEmpty();
        return ended.status() == DeploymentStatus.FAILED || ended.reason() == StatusReason.STOPPED || mayDrop;
    }

    /** Whether the report that {@link #start} began is not complete. */
    boolean isTelling() {
        return !toTell.isEmpty();
    }

    /** Reports one more page. */
    void tellMore(StateView view, FederationOutput output) {
        for (int i = 0; i < PAGE_MAX_COUNT && !toTell.isEmpty(); i++) {
            reportIfChanged(toTell.removeFirst(), view, output);
        }
    }

    /** Reports the changes since the last view. */
    void follow(StateView view, FederationOutput output) {
        if (view.index() <= seenIndex) {
            return;
        }
        if (view.journal().sinceIndex() > seenIndex) {
            // If views were missed, deployments that changed and ended meanwhile are found among the reported
            // deployments.
            for (long id : reported.keySet().stream().mapToLong(Long::longValue).toArray()) {
                reportIfChanged(id, view, output);
            }
            view.forEachOpenDeployment(deployment -> {
                if (!deployment.equals(reported.get(deployment.id()))) {
                    toTell.add(deployment.id());
                }
            });
            tellMore(view, output);
        } else {
            for (long id : view.journal().deployments()) {
                reportIfChanged(id, view, output);
            }
        }
        seenIndex = view.index();
    }

    private void reportIfChanged(long id, StateView view, FederationOutput output) {
        Deployment deployment = view.deployment(id);
        if (deployment != null && !deployment.equals(reported.get(id))) {
            report(deployment, view, output);
        }
    }

    private void report(Deployment deployment, StateView view, FederationOutput output) {
        RolloutMembership membership = deployment.membership();
        if (membership == null) {
            return;
        }
        Deployment before = deployment.status().isTerminal()
                ? reported.remove(deployment.id())
                : reported.put(deployment.id(), deployment);
        if (deployment.status().isTerminal()) {
            catchUps.changed(deployment.job(), view);
        }
        output.addEvent(new RolloutEvent.Changed(
                RegionViews.of(directory.own(), view, deployment.job(), membership.rolloutId())));
        if (before == null
                || before.status() != deployment.status()
                || before.isHeld() != deployment.isHeld()
                || awaitsApproval(before) != awaitsApproval(deployment)
                || !before.groups().equals(deployment.groups())) {
            hint(membership, deployment, output);
        }
    }

    private static boolean awaitsApproval(Deployment deployment) {
        RolloutMembership membership = deployment.membership();
        return membership != null && membership.stallByMs() == RolloutMembership.UNAPPROVED_MS;
    }

    /** Sends to all servers of a region, as its leader may be unknown. */
    private void hint(RolloutMembership membership, Deployment deployment, FederationOutput output) {
        for (String region : membership.regions()) {
            if (directory.isKnown(region) && !directory.isOwn(region)) {
                for (int memberId : directory.servers(region)) {
                    output.addEffect(new Effect.Send(region, memberId, new Hint(deployment.job())));
                }
            }
        }
    }
}
