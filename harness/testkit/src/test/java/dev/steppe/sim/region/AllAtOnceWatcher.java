package dev.steppe.sim.region;

import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.spi.IntentSink;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutEvent.Answered;
import dev.steppe.region.spi.RolloutEvent.Looked;
import dev.steppe.region.spi.RolloutEvent.Submitted;
import dev.steppe.region.spi.RolloutIntent;
import dev.steppe.region.spi.RolloutWatcher;
import dev.steppe.region.spi.RolloutWatcherProvider;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Another way to roll out, as small as it can be: registers the version in all regions, then starts all at once, and
 * each region is done when it is complete. No region waits for another one.
 */
final class AllAtOnceWatcher implements RolloutWatcher {
    private static final long REPEAT_MS = 3_000;
    private static final long STALL_MS = 60_000;

    /** Creates it. */
    static final class Provider implements RolloutWatcherProvider {
        @Override
        public String name() {
            return "all-at-once";
        }

        @Override
        public int spiVersion() {
            return SPI_VERSION;
        }

        @Override
        public RolloutWatcher create(Map<String, String> settings) {
            return new AllAtOnceWatcher();
        }
    }

    /** A submission that this region coordinates. */
    private static final class Registration {
        private final Submitted submitted;
        private final String rolloutId;
        private final TreeSet<String> open = new TreeSet<>();
        private long version;
        private String refusal = "";
        private boolean isTakenBack;
        private boolean isStarted;

        private Registration(Submitted submitted, String rolloutId) {
            this.submitted = submitted;
            this.rolloutId = rolloutId;
        }
    }

    private final ArrayDeque<RolloutIntent> waiting = new ArrayDeque<>();
    /** Registrations by the request that they wait for. */
    private final TreeMap<Long, Registration> registrations = new TreeMap<>();
    /** Open deployments of this region by id. A job has two while a version waits behind one that still deploys. */
    private final TreeMap<Long, Deployment> own = new TreeMap<>();
    /** Ids of deployments by the look that shows whether another region has started. */
    private final TreeMap<Long, Long> looks = new TreeMap<>();

    private String region = "";
    private long term;
    private long lastId;
    private long nextMs = Long.MAX_VALUE;

    @Override
    public void onStart(String ownRegion, long newTerm, long nowMs, IntentSink intents) {
        onStop();
        region = ownRegion;
        term = newTerm;
        nextMs = nowMs;
    }

    @Override
    public void onStop() {
        waiting.clear();
        registrations.clear();
        own.clear();
        looks.clear();
    }

    @Override
    public void onEvent(RolloutEvent event, long nowMs, IntentSink intents) {
        if (event instanceof Submitted submitted) {
            Registration registration = new Registration(submitted, region + "-" + term + "-" + submitted.ticket());
            request(
                    registration,
                    id -> new RolloutIntent.Look(
                            id, submitted.job().key(), "", regions(submitted).regionNames()));
        } else if (event instanceof RolloutEvent.Changed changed) {
            changed(changed.view());
        } else if (event instanceof Looked looked) {
            looked(looked);
        } else if (event instanceof Answered response) {
            answered(response);
        } else if (event instanceof RolloutEvent.Commanded commanded) {
            waiting.add(new RolloutIntent.Report(commanded.ticket(), "this rollout takes no commands", null));
        }
        flush(intents);
    }

    private static Multiregion regions(Submitted submitted) {
        Multiregion multiregion = submitted.job().multiregion();
        if (multiregion == null) {
            throw new IllegalStateException("a job of one region came to the watcher");
        }
        return multiregion;
    }

    private void request(Registration registration, java.util.function.LongFunction<RolloutIntent> intent) {
        registrations.put(++lastId, registration);
        waiting.add(intent.apply(lastId));
    }

    private void looked(Looked looked) {
        Long deploymentId = looks.remove(looked.requestId());
        if (deploymentId != null) {
            follow(own.get(deploymentId), looked);
            return;
        }
        Registration registration = registrations.remove(looked.requestId());
        if (registration == null) {
            return;
        }
        long highest = -1;
        for (Looked.Seen seen : looked.seen()) {
            if (seen.view() == null) {
                reply(registration, "region " + seen.region() + " did not answer");
                return;
            }
            highest = Math.max(highest, seen.view().highestVersion());
        }
        registration.version = highest + 1;
        looked.seen().forEach(seen -> stage(registration, seen.region(), seen.view()));
    }

    private void stage(Registration registration, String target, @Nullable RegionView view) {
        Submitted submitted = registration.submitted;
        Multiregion multiregion = regions(submitted);
        registration.open.add(target);
        for (Multiregion.RegionSpec spec : multiregion.regions()) {
            if (spec.name().equals(target)) {
                RolloutMembership membership = new RolloutMembership(
                        registration.rolloutId,
                        target,
                        multiregion.regionNames(),
                        0,
                        multiregion.onFailure(),
                        submitted.sourceHash(),
                        STALL_MS,
                        0);
                request(
                        registration,
                        id -> new RolloutIntent.Stage(
                                id,
                                target,
                                Interpolation.copyFor(submitted.job(), spec),
                                registration.version,
                                view == null ? 0 : view.checkIndex(),
                                membership,
                                submitted.submitTimeMs()));
            }
        }
    }

    private void answered(Answered response) {
        Registration registration = registrations.remove(response.requestId());
        if (registration == null) {
            return;
        }
        boolean isDone = response.outcome() == VerbOutcome.APPLIED || response.outcome() == VerbOutcome.ALREADY;
        if (registration.isTakenBack) {
            if (response.outcome() == VerbOutcome.UNKNOWN) {
                move(registration, response.region(), RolloutVerb.UNSTAGE, StatusReason.ABORTED);
            }
            return;
        }
        if (registration.isStarted) {
            return; // Whoever did not hear it follows the others.
        }
        registration.open.remove(response.region());
        registration.refusal = isDone || !registration.refusal.isEmpty()
                ? registration.refusal
                : "region " + response.region() + " did not register the job: " + response.detail();
        if (registration.open.isEmpty()) {
            registration.isTakenBack = !registration.refusal.isEmpty();
            registration.isStarted = registration.refusal.isEmpty();
            RolloutVerb next = registration.isTakenBack ? RolloutVerb.UNSTAGE : RolloutVerb.RUN;
            StatusReason reason = registration.isTakenBack ? StatusReason.ABORTED : StatusReason.NONE;
            regions(registration.submitted).regionNames().forEach(target -> move(registration, target, next, reason));
            reply(registration, registration.refusal);
        }
    }

    private void move(Registration registration, String target, RolloutVerb verb, StatusReason reason) {
        JobKey job = registration.submitted.job().key();
        request(
                registration,
                id -> new RolloutIntent.Move(
                        id, target, verb, registration.rolloutId, job, registration.version, reason));
    }

    private void reply(Registration registration, String refusal) {
        waiting.add(new RolloutIntent.Reply(
                registration.submitted.ticket(),
                refusal,
                refusal.isEmpty() ? registration.rolloutId : "",
                refusal.isEmpty() ? registration.version : -1));
    }

    private void changed(RegionView view) {
        Deployment deployment = view.deployment();
        if (deployment == null) {
            own.values().removeIf(open -> open.job().equals(view.job()));
            return;
        }
        if (deployment.status().isTerminal()) {
            own.remove(deployment.id());
            return;
        }
        own.put(deployment.id(), deployment);
        if (deployment.status() == DeploymentStatus.BLOCKED) {
            move(deployment, RolloutVerb.UNBLOCK, StatusReason.NONE);
        }
    }

    /** A region that was not started, as messages were lost, follows the others. */
    private void follow(@Nullable Deployment deployment, Looked looked) {
        if (deployment == null || deployment.status() != DeploymentStatus.PENDING) {
            return;
        }
        for (Looked.Seen seen : looked.seen()) {
            Deployment other = seen.view() == null ? null : seen.view().deployment();
            if (other != null && other.status() == DeploymentStatus.CANCELLED) {
                move(deployment, RolloutVerb.CANCEL, other.reason());
                return;
            }
            if (other != null && other.status().isAtLeast(DeploymentStatus.RUNNING)) {
                move(deployment, RolloutVerb.RUN, StatusReason.NONE);
                return;
            }
        }
    }

    private void move(Deployment deployment, RolloutVerb verb, StatusReason reason) {
        RolloutMembership rollout = deployment.membership();
        if (rollout != null) {
            waiting.add(new RolloutIntent.Move(
                    ++lastId,
                    region,
                    verb,
                    rollout.rolloutId(),
                    deployment.job(),
                    deployment.version().jobVersion(),
                    reason));
        }
    }

    @Override
    public void onTime(long nowMs, IntentSink intents) {
        if (nowMs >= nextMs) {
            nextMs = nowMs + REPEAT_MS;
            own.forEach((deploymentId, deployment) -> {
                RolloutMembership rollout = deployment.membership();
                if (deployment.status() == DeploymentStatus.PENDING && rollout != null) {
                    looks.put(++lastId, deploymentId);
                    waiting.add(
                            new RolloutIntent.Look(lastId, deployment.job(), rollout.rolloutId(), rollout.regions()));
                } else if (deployment.status() == DeploymentStatus.BLOCKED) {
                    move(deployment, RolloutVerb.UNBLOCK, StatusReason.NONE);
                }
            });
        }
        flush(intents);
    }

    private void flush(IntentSink intents) {
        while (!waiting.isEmpty() && intents.offer(waiting.element())) {
            waiting.remove();
        }
    }

    @Override
    public long nextDeadlineMs() {
        return waiting.isEmpty() ? nextMs : 0;
    }

    @Override
    public void close() {
        onStop();
    }
}
