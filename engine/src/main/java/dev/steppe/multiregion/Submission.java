package dev.steppe.multiregion;

import dev.steppe.base.Invariant;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobProblem;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.Setting;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent.Answered;
import dev.steppe.region.spi.RolloutEvent.Looked;
import dev.steppe.region.spi.RolloutEvent.Submitted;
import dev.steppe.region.spi.RolloutIntent;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Coordinates one submission: probes all regions, stages the job in the arbiter region, then in the others, and starts
 * the first regions; or takes everything back. Replies once. The arbiter is the region whose name sorts first: of two
 * concurrent submissions one is refused there, before it wrote anything elsewhere. Two that have no region in common
 * see each other because both look at all regions after they have staged the job in their first one. Deferred regions
 * take no part in any of this. Owned by the watcher. See {@code engine/docs/jobs/rollouts.md}, Submission.
 */
final class Submission implements IntentOutbox.ResponseHandler {
    private enum Phase {
        PROBING,
        STAGING_ARBITER,
        STAGING_REST,
        CONFIRMING_LEAD,
        STARTING,
        ABORTING_OWN,
        ABORTING,
        OVER
    }

    /** A revert starts everywhere at once. Its failure in one region must not take it back in another. */
    private static final RolloutStrategy REVERT = RolloutStrategy.of(0, OnFailure.FAIL_LOCAL);

    private final WatcherSettings settings;
    private final IntentOutbox intentOutbox;
    private final Submitted submitted;
    private final String rolloutId;
    private final Multiregion multiregion;
    private final String ownRegion;
    private final OtherRegions others;
    private final Probe probe = new Probe();
    /** Regions that the current phase waits for. */
    private final TreeSet<String> open = new TreeSet<>();
    /** Copies by region, sorted by name: the first is the arbiter's. */
    private final TreeMap<String, Job> copies = new TreeMap<>();

    private Phase phase = Phase.PROBING;
    private boolean isRevert;
    private boolean isProbed;
    private String refusal = "";
    private long version;
    private List<String> formerRegions = List.of();
    private long retryMs = Long.MAX_VALUE;

    /**
     * Creates a submission that has not begun.
     *
     * @param federated all regions that this region knows
     */
    Submission(
            WatcherSettings settings,
            IntentOutbox outbox,
            Submitted submitted,
            String rolloutId,
            Multiregion multiregion,
            String ownRegion,
            List<String> federated) {
        this.settings = settings;
        this.intentOutbox = outbox;
        this.submitted = submitted;
        this.rolloutId = rolloutId;
        this.multiregion = multiregion;
        this.ownRegion = ownRegion;
        List<String> unlisted = federated.stream()
                .filter(region -> !multiregion.regionNames().contains(region))
                .toList();
        others = new OtherRegions(outbox, submitted.job().key(), unlisted, this::proceed);
    }

    /** Whether the submission has replied, and has nothing to withdraw or to repeat. */
    boolean isOver() {
        return phase == Phase.OVER;
    }

    long nextDeadlineMs() {
        return Math.min(retryMs, others.untilMs());
    }

    /** Validates the job and every copy here, before any message; then probes the regions that take part. */
    void begin(RolloutOptions options) {
        isRevert = options.isRevert();
        for (String region : options.deferredRegions()) {
            if (!multiregion.regionNames().contains(region)) {
                refuse("region " + region + " cannot be deferred; the regions of the job are "
                        + String.join(", ", multiregion.regionNames()));
                return;
            }
        }
        List<JobProblem> problems = JobRules.check(submitted.job());
        if (!problems.isEmpty()) {
            refuse(problems.get(0).sentence());
            return;
        }
        for (RegionSpec region : multiregion.regions()) {
            Job copy = Interpolation.copyFor(submitted.job(), region);
            List<JobProblem> copyProblems = JobRules.check(copy);
            if (!copyProblems.isEmpty()) {
                refuse("the copy for region " + region.name() + " breaks a rule: "
                        + copyProblems.get(0).sentence());
                return;
            }
            copies.put(region.name(), copy);
        }
        options.deferredRegions().forEach(copies::remove);
        if (copies.isEmpty()) {
            refuse("all regions of the job are deferred: one must take part");
            return;
        }
        others.look();
        intentOutbox.request(
                this, id -> new RolloutIntent.Look(id, submitted.job().key(), "", regions()));
    }

    /** The regions that take part, in the order of the list. */
    private List<String> regions() {
        return multiregion.regionNames().stream().filter(copies::containsKey).toList();
    }

    private RolloutStrategy strategy() {
        return isRevert ? REVERT : multiregion.strategy();
    }

    @Override
    public void looked(Looked looked, long nowMs) {
        if (phase == Phase.CONFIRMING_LEAD) {
            if (looked.seen().get(0).view() == null) {
                confirmLead();
            } else {
                start();
            }
            return;
        }
        probe.add(looked);
        if (isRevert && probe.unanswered().size() < copies.size()) {
            probe.unanswered().forEach(copies::remove);
        } else if (!probe.unanswered().isEmpty()) {
            refuse("region " + String.join(", ", probe.unanswered())
                    + " did not answer, nothing was registered anywhere: submit again when it does, or defer it");
            return;
        }
        isProbed = true;
        proceed(nowMs);
    }

    /** Takes the next step once nothing is awaited for it any more. */
    private void proceed(long nowMs) {
        if (phase == Phase.PROBING && isProbed && !others.isAwaited(nowMs)) {
            probe.add(others.probe());
            register();
        } else if (phase == Phase.STAGING_REST && open.isEmpty() && !others.isAwaited(nowMs)) {
            String conflict = refusal.isEmpty() ? conflict(others.probe()) : refusal;
            if (!conflict.isEmpty()) {
                refusal = conflict;
                abort();
            } else if (copies.size() > 1 && copies.containsKey(ownRegion)) {
                confirmLead();
            } else {
                start();
            }
        }
    }

    private void register() {
        String reason = conflict(probe);
        if (!reason.isEmpty()) {
            refuse(reason);
        } else if (!submitted.isForced()
                && probe.isUnchanged(submitted.sourceHash(), multiregion.regionNames(), regions())) {
            reply("", probe.nextVersion() - 1);
            phase = Phase.OVER;
        } else {
            version = probe.nextVersion();
            formerRegions = probe.formerRegions(multiregion.regionNames());
            phase = Phase.STAGING_ARBITER;
            stage(copies.firstKey());
        }
    }

    /** Why the job cannot be registered, according to {@code seen}; empty if it can. */
    private String conflict(Probe seen) {
        List<String> elsewhere = seen.elsewhere(regions());
        if (!elsewhere.isEmpty()) {
            return "job " + submitted.job().key() + " is being rolled out over other regions, "
                    + String.join(", ", elsewhere) + ": list one of them too, or submit again when it is over";
        }
        String changed = seen.changedSince(submitted.checkIndexes());
        if (!changed.isEmpty()) {
            return "job " + submitted.job().key() + " has changed in region " + changed
                    + " since it was planned: plan it again";
        }
        return seen.equals(probe) ? levelConflict() : "";
    }

    /**
     * Why a region's level is too low for the job; empty if none is. A region of an older release would accept such a
     * job, and ignore the settings that it does not know.
     */
    private String levelConflict() {
        for (String region : regions()) {
            int level = probe.level(region);
            if (level == 0 && !strategy().isBasic()) {
                return "region " + region + " runs an older build, which knows only MaxParallel and OnFailure of"
                        + " Multiregion.Strategy: update its servers, or remove the other members";
            }
            Setting<?> missing = SpecSettings.firstUsedBy(
                    Interpolation.copyFor(submitted.job(), spec(region)),
                    setting -> setting.field().level() > level);
            if (missing != null) {
                return "region " + region + " is at apply level " + level + ", and would ignore the job's " + missing
                        + ": upgrade all its servers and remove their max_level, or remove that setting";
            }
        }
        return "";
    }

    /** The job's copy for a region. A region at level 0 gets a copy that it can read. */
    private Job copyFor(String region) {
        return probe.level(region) == 0
                ? Interpolation.copyFor(submitted.job(), spec(region))
                : Interpolation.restorableCopyFor(submitted.job(), spec(region), formerRegions);
    }

    private void stage(String region) {
        open.add(region);
        Job copy = copyFor(region);
        RolloutMembership membership = new RolloutMembership(
                rolloutId,
                region,
                regions(),
                strategy().maxParallel(),
                strategy().onFailure(),
                submitted.sourceHash(),
                stallAfterMs(),
                0);
        long checkIndex = probe.checkIndex(region);
        intentOutbox.request(
                this,
                id -> new RolloutIntent.Stage(
                        id, region, copy, version, checkIndex, membership, submitted.submitTimeMs()));
    }

    private RegionSpec spec(String region) {
        for (RegionSpec spec : multiregion.regions()) {
            if (spec.name().equals(region)) {
                return spec;
            }
        }
        throw Invariant.broken("a response came from a region that received no request", region);
    }

    /** The longest progress deadline of the job, or the configured stall time if it has none. */
    private long stallAfterMs() {
        long longestMs = 0;
        for (var group : submitted.job().groups()) {
            longestMs = Math.max(longestMs, group.update().progressDeadlineMs());
        }
        return longestMs == 0 ? settings.stallMs() : longestMs;
    }

    private void move(String region, RolloutVerb verb, StatusReason reason) {
        open.add(region);
        intentOutbox.request(
                this,
                id -> new RolloutIntent.Move(
                        id, region, verb, rolloutId, submitted.job().key(), version, reason));
    }

    @Override
    public void answered(Answered response, long nowMs) {
        switch (phase) {
            case STAGING_ARBITER, STAGING_REST -> staged(response, nowMs);
            case STARTING, ABORTING_OWN, ABORTING -> confirmed(response, nowMs);
            case PROBING, CONFIRMING_LEAD, OVER -> {}
        }
    }

    private void staged(Answered response, long nowMs) {
        String region = response.region();
        RegionView view = response.view();
        boolean isStaged = response.outcome() == VerbOutcome.APPLIED || response.outcome() == VerbOutcome.ALREADY;
        if (!isStaged && view != null && refusal.isEmpty() && probe.isKnownProgress(view)) {
            probe.replace(view);
            stage(region);
            return;
        }
        open.remove(region);
        if (!isStaged && refusal.isEmpty()) {
            refusal = whyNotStaged(response);
        }
        if (phase == Phase.STAGING_REST) {
            proceed(nowMs);
        } else if (refusal.isEmpty()) {
            phase = Phase.STAGING_REST;
            others.look();
            copies.tailMap(copies.firstKey(), false).keySet().forEach(this::stage);
            proceed(nowMs);
        } else {
            abort();
        }
    }

    private String whyNotStaged(Answered response) {
        String region = "region " + response.region();
        RegionView view = response.view();
        if (response.outcome() == VerbOutcome.UNKNOWN) {
            return region + " did not answer whether it registered the job; it is taken back everywhere: submit again";
        }
        boolean isOvertaken = view != null && view.highestVersion() >= version;
        return region + " did not register the job: " + response.detail()
                + (isOvertaken ? "; another version came first: look at the job, then submit again" : "");
    }

    /**
     * Confirms the leadership by reading the own region, which only its leader can do. A successor withdraws a version
     * that some region lacks; a successor that is elected after this read finds the version in all regions.
     */
    private void confirmLead() {
        phase = Phase.CONFIRMING_LEAD;
        intentOutbox.request(
                this, id -> new RolloutIntent.Look(id, submitted.job().key(), rolloutId, List.of(ownRegion)));
    }

    /** Starts the first regions in list order, all at once; then replies to the operator. */
    private void start() {
        phase = Phase.STARTING;
        List<String> order = regions();
        int limit = strategy().maxParallel() == 0
                ? order.size()
                : Math.min(order.size(), strategy().maxParallel());
        order.subList(0, limit).forEach(region -> move(region, RolloutVerb.RUN, StatusReason.NONE));
        reply(rolloutId, version);
    }

    /**
     * Takes back what may have been staged. A successor starts a version that all regions have, so the own log records
     * the decision before the operator or another region learns of it.
     */
    private void abort() {
        List<String> touched =
                phase == Phase.STAGING_ARBITER ? List.of(copies.firstKey()) : List.copyOf(copies.keySet());
        if (touched.size() == copies.size() && copies.containsKey(ownRegion)) {
            phase = Phase.ABORTING_OWN;
            move(ownRegion, RolloutVerb.UNSTAGE, StatusReason.ABORTED);
        } else {
            abortIn(touched);
        }
    }

    /** Refuses the submission, and then withdraws it in these regions, for which the operator need not wait. */
    private void abortIn(List<String> regions) {
        refuse(refusal);
        phase = regions.isEmpty() ? Phase.OVER : Phase.ABORTING;
        regions.forEach(region -> move(region, RolloutVerb.UNSTAGE, StatusReason.ABORTED));
    }

    /**
     * Handles the response to a start or a withdrawal. Every response is final, except UNKNOWN, and the refusal to
     * start while an operator has paused the region.
     */
    private void confirmed(Answered response, long nowMs) {
        RegionView view = response.view();
        boolean isPausedWhileWaiting = phase == Phase.STARTING
                && response.outcome() == VerbOutcome.REFUSED
                && view != null
                && view.deployment() != null
                && view.deployment().isHeld();
        if (response.outcome() == VerbOutcome.UNKNOWN || isPausedWhileWaiting) {
            retryMs = nowMs + settings.tickMs();
            return;
        }
        open.remove(response.region());
        if (!open.isEmpty()) {
            return;
        }
        retryMs = Long.MAX_VALUE;
        if (phase == Phase.ABORTING_OWN) {
            abortIn(copies.keySet().stream()
                    .filter(region -> !region.equals(ownRegion))
                    .toList());
        } else {
            phase = Phase.OVER;
        }
    }

    /** Repeats the requests that were not answered, and stops waiting for regions that need not answer. */
    void onTime(long nowMs) {
        proceed(nowMs);
        if (nowMs < retryMs) {
            return;
        }
        retryMs = Long.MAX_VALUE;
        RolloutVerb verb = phase == Phase.STARTING ? RolloutVerb.RUN : RolloutVerb.UNSTAGE;
        StatusReason reason = phase == Phase.STARTING ? StatusReason.NONE : StatusReason.ABORTED;
        List.copyOf(open).forEach(region -> move(region, verb, reason));
    }

    private void refuse(String message) {
        phase = Phase.OVER;
        intentOutbox.send(new RolloutIntent.Reply(submitted.ticket(), message, "", -1));
    }

    private void reply(String repliedRollout, long repliedVersion) {
        intentOutbox.send(new RolloutIntent.Reply(submitted.ticket(), "", repliedRollout, repliedVersion));
    }
}
