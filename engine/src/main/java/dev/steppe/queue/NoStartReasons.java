package dev.steppe.queue;

import dev.steppe.base.InvariantBroken;
import dev.steppe.claim.Claims;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.QueueOrder;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.ExpectedStart;
import dev.steppe.model.placement.ExpectedStart.Reason;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.pipeline.JobGate;
import dev.steppe.queue.QueueEntry.WaitingGroup;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a waiting job of one view has no expected start ({@code engine/docs/jobs/queue.md#expected-start}). Used
 * by one thread.
 */
public final class NoStartReasons {
    /** The forecast has ended before the job's turn. */
    public static final ExpectedStart TOO_FAR_BACK = ExpectedStart.unknown(ReasonCode.TOO_FAR_BACK.reason());

    /** Rows outlive the rules that accepted them, and the plug-ins of embedders may throw. A planner reports that. */
    public static final ExpectedStart PLANNING_FAILS = dependsOn("a constraint or a check that fails");

    private static final ExpectedStart ANOTHER_ATTEMPT = dependsOn("another attempt to place it");

    /** A reason that an end may remove is milder than services, and these are milder than too small a region. */
    private static final Comparator<ExpectedStart> MILDEST_FIRST =
            Comparator.comparingInt(start -> switch (start.reason().orElseThrow()) {
                case NO_TIME_LIMIT -> 0;
                case SERVICES_IN_THE_WAY -> 1;
                default -> 2;
            });

    private final StateView view;
    private final LastingUse lasting;
    private final Map<JobKey, ExpectedStart> atRest = new HashMap<>(); // look-up only

    /** {@code checks} are those of the planners. */
    public NoStartReasons(StateView view, PluginChecks checks) {
        this.view = view;
        lasting = new LastingUse(view, checks);
    }

    private static ExpectedStart dependsOn(String subject) {
        return ExpectedStart.unknown(ReasonCode.START_DEPENDS.with(subject));
    }

    /**
     * The reason for which the job gets no forecast; null if it competes for capacity, in a region that can make a
     * forecast.
     */
    static @Nullable ExpectedStart withoutForecast(QueueEntry entry, StateView view) {
        if (entry.isGated()) {
            JobGate gate = JobGate.of(view, entry.key());
            ReasonCode code = gate.isHeld() ? ReasonCode.HELD : ReasonCode.AWAITS_JOB;
            return gate.isHeld() || gate.awaitsJobs() ? ExpectedStart.unknown(code.reason()) : ANOTHER_ATTEMPT;
        } else if (view.config().pausesPlanning()) {
            return dependsOn("planning, which is paused");
        }
        return view.timeline().markCount() == 0
                ? dependsOn("times that the region does not keep at its apply level")
                : null;
    }

    /** Why the job cannot start even after all work with a time limit has ended; null if it may start. */
    public @Nullable ExpectedStart despiteTimeLimits(JobKey job) {
        QueueEntry entry = entryOf(job);
        ExpectedStart reason = entry == null ? ANOTHER_ATTEMPT : reasonOf(entry, false);
        boolean isBehindWork = reason != null
                && (reason.obstacle().isPresent() || reason.reason().orElseThrow() == Reason.SERVICES_IN_THE_WAY);
        return entry != null && isBehindWork && lasting.mayBePreemptedBy(entry.job) ? null : reason;
    }

    /** Why the job still waits beside these claims, although no allocation has a time limit any more. */
    public ExpectedStart atRest(JobKey job, Claims claims) {
        ExpectedStart known = atRest.get(job);
        if (known != null) {
            return known;
        }
        QueueEntry entry = entryOf(job);
        if (entry == null) {
            return ANOTHER_ATTEMPT;
        }
        boolean hasVolumes = entry.groups().stream()
                .anyMatch(waiting -> !waiting.group().needs().volumes().isEmpty());
        ExpectedStart otherwise = dependsOn(
                hasVolumes ? "its volumes" : "how its allocations fit beside each other, and beside earlier jobs");
        atRest.put(job, otherwise); // Holders may be in each other's way.
        ExpectedStart reason = reasonOf(entry, true);
        if (reason == null) {
            reason = lasting.isExhausted() ? TOO_FAR_BACK : behindHolder(entry, claims);
        }
        atRest.put(job, Objects.requireNonNullElse(reason, otherwise));
        return Objects.requireNonNullElse(reason, otherwise);
    }

    private @Nullable QueueEntry entryOf(JobKey job) {
        JobVersion version = view.job(job);
        Evaluation blocked = QueueEntry.blockedOf(job, view);
        return version == null || blocked == null
                ? null
                : new QueueEntry(version.spec(), blocked, false, QueueOrder.BY_AGE, view);
    }

    private @Nullable ExpectedStart reasonOf(QueueEntry entry, boolean isAtRest) {
        JobVersion version = Objects.requireNonNull(view.job(entry.key()));
        if (entry.job.type().isOnEveryNode()) {
            return dependsOn("each node, since it runs on all of them");
        } else if (view.cursorOfJob(entry.key()).hasLive(live -> !live.origin().isOf(version))) {
            return dependsOn("the allocations that it replaces");
        }
        try {
            return entry.groups().isEmpty() ? ANOTHER_ATTEMPT : ofGroups(entry, isAtRest);
        } catch (InvariantBroken broken) {
            throw broken;
        } catch (RuntimeException unreadable) {
            return PLANNING_FAILS;
        }
    }

    /** A gang has the gravest reason of any group. Another job has the mildest, and none if a group has none. */
    private @Nullable ExpectedStart ofGroups(QueueEntry entry, boolean isAtRest) {
        Job job = entry.job;
        List<ExpectedStart> ofGroups = new ArrayList<>();
        Map<AccountId, Usage> needs = new LinkedHashMap<>();
        for (WaitingGroup waiting : entry.groups()) {
            int count = job.isGang() ? waiting.count() : 1;
            List<@Nullable ExpectedStart> reasons = new ArrayList<>();
            reasons.add(lasting.ofNodes(job, waiting.group(), count));
            // Only a node tells the speed of cores and the models of devices. A guess must keep no job out of a play.
            Node sample = isAtRest ? lasting.sampleNode(job, waiting.group()) : null;
            if (!job.isGang()) {
                needs.clear();
            }
            AccountReport.partsOf(job, waiting.group(), sample, view).forEach((account, each) -> {
                Usage need = needs.merge(account, each.times(count), Usage::plus);
                reasons.add(lasting.ofAccount(account, need));
            });
            ExpectedStart gravest =
                    reasons.stream().filter(Objects::nonNull).max(MILDEST_FIRST).orElse(null);
            if (gravest != null) {
                ofGroups.add(gravest);
            } else if (!job.isGang()) {
                return null;
            }
        }
        return (job.isGang()
                        ? ofGroups.stream().max(MILDEST_FIRST)
                        : ofGroups.stream().min(MILDEST_FIRST))
                .orElse(null);
    }

    /** If the job's room is reserved, returns the reason for which the holder of that room waits. */
    private @Nullable ExpectedStart behindHolder(QueueEntry entry, Claims claims) {
        Set<JobKey> holders = new TreeSet<>();
        for (WaitingGroup waiting : entry.groups()) {
            lasting.forEachWithRoom(entry.job, waiting.group(), claims.endOrdinal(), ordinal -> {
                NodeClaim claim = claims.on(ordinal);
                if (claim != null) {
                    claim.reservations()
                            .forEach(held -> holders.add(held.precedence().job()));
                }
            });
            for (AccountId account : AccountReport.partsOf(entry.job, waiting.group(), null, view)
                    .keySet()) {
                claims.ofAccounts().stream()
                        .filter(claim -> claim.quota().equals(account.claimName()))
                        .forEach(claim -> holders.add(claim.precedence().job()));
            }
        }
        return holders.stream()
                .map(holder -> atRest(holder, claims))
                .filter(reason -> reason.obstacle().isPresent())
                .findFirst()
                .orElse(null);
    }
}
