package dev.steppe.agent.api;

import dev.steppe.agent.api.JobCondition.Kind;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.pipeline.ProgressReader;
import dev.steppe.reconcile.Losses;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link JobCondition} of a job that is meant to run allocations. An ended allocation counts only while it
 * is the last of its name, or its replacement has not started; in a service also only while its group is below its
 * count. A service or system job has failed if one of its groups is down: nothing of it works, and it has a fault or
 * has lost what it ran. The collector keeps the last allocation of each name, which shows that. Used once.
 */
final class AllocationCensus {
    private final StateView view;
    private final JobVersion job;
    private final JobType type;
    private final @Nullable Deployment failedDeployment;
    private final boolean mayHaveTasks;

    private final Map<String, Integer> workingCounts = new HashMap<>(); // by group; look-up only
    private final Set<String> startingGroups = new HashSet<>(); // look-up only
    private final Set<String> faultyGroups = new HashSet<>(); // look-up only
    /** By group, the latest allocation that ran and was taken away without a replacement. Look-up only. */
    private final Map<String, Finding> losses = new HashMap<>();

    private final Map<Name, Finding> vacancies = new LinkedHashMap<>();
    private final List<Finding> findings = new ArrayList<>();
    private @Nullable Finding ofDeployment;
    private int workingCount;
    private boolean hasCompleted;
    private boolean hasAllocations;
    private boolean hasRun;

    /** What is wrong with an allocation. Those that tell most about the cause come first. */
    private enum Fault {
        FAILED("has failed", "have failed"),
        LOST_TOO_OFTEN("was lost as often as max_losses allows", "were lost as often as max_losses allows"),
        TIMED_OUT("has exceeded its time limit", "have exceeded their time limit"),
        RESTARTING("waits for the restart of a task", "wait for the restart of a task"),
        UNHEALTHY("is unhealthy", "are unhealthy"),
        CHECK_FAILING("has a failing check", "have failing checks"),
        EXITED("has exited", "have exited"),
        LOST("was lost with its node", "were lost with their nodes"),
        DISCONNECTED("is on a disconnected node", "are on disconnected nodes"),
        ABANDONED("was stopped and is not replaced", "were stopped and are not replaced");

        private final String singular;
        private final String plural;

        Fault(String singular, String plural) {
            this.singular = singular;
            this.plural = plural;
        }

        String sentence(int count) {
            return count + (count == 1 ? " allocation " + singular : " allocations " + plural) + ".";
        }
    }

    /** {@code nodeId} is empty unless the job runs on every node. */
    private record Name(String group, int ordinal, String nodeId) {}

    private record Finding(Fault fault, AllocationId allocation, long modifyIndex) {
        Finding(Fault fault, AllocationCursor row) {
            this(fault, row.id(), row.modifyIndex());
        }

        /** The finding that an operator should see first. */
        Finding or(@Nullable Finding other) {
            int order = other == null ? -1 : fault.compareTo(other.fault);
            return other == null || order < 0 || (order == 0 && modifyIndex >= other.modifyIndex) ? this : other;
        }
    }

    AllocationCensus(StateView view, JobVersion job, @Nullable Deployment failedDeployment) {
        this.view = view;
        this.job = job;
        this.failedDeployment = failedDeployment;
        type = job.spec().type();
        mayHaveTasks = ReportedTasks.anyExist(view);
    }

    JobCondition condition() {
        for (AllocationCursor row = view.cursorOfJob(job.key()); row.next(); ) {
            if (row.origin().jobCreateIndex() == job.indexes().createIndex()) {
                add(row);
            }
        }
        vacancies.forEach((name, finding) -> {
            int count = job.spec().group(name.group()).map(TaskGroup::count).orElse(0);
            boolean isFull = type == JobType.SERVICE && workingCounts.getOrDefault(name.group(), 0) >= count;
            if (name.ordinal() < count && !isFull) {
                findings.add(finding);
                faultyGroups.add(name.group());
            }
        });
        boolean isUnplaced = !type.runsToCompletion() && isShort() && view.blockedEvaluationOf(job.key()) != null;
        List<String> down = downGroups();
        boolean isFaulty = !findings.isEmpty()
                || !down.isEmpty()
                || (failedDeployment != null && failedDeployment.isOf(job))
                || (isUnplaced && workingCount > 0)
                || isOutage(isUnplaced);
        if (isFaulty) {
            return explained(workingCount > 0 && down.isEmpty() ? Kind.DEGRADED : Kind.FAILED, isUnplaced, down);
        }
        JobCondition plain = withoutFault();
        return failedDeployment == null ? plain : explained(plain.kind(), false, List.of());
    }

    private List<String> downGroups() {
        return job.spec().groups().stream()
                .filter(group -> !type.runsToCompletion() && group.count() > 0)
                .map(TaskGroup::name)
                .filter(name -> !workingCounts.containsKey(name))
                .filter(name ->
                        faultyGroups.contains(name) || (losses.containsKey(name) && !startingGroups.contains(name)))
                .toList();
    }

    /**
     * Whether a job that ran has nothing left, and will not recover by itself. The placement index remembers the
     * allocations that were collected because the job was stopped, or their group was removed.
     */
    private boolean isOutage(boolean isUnplaced) {
        boolean ran = hasAllocations ? hasRun : job.indexes().placementIndex() > 0;
        return ran && !type.runsToCompletion() && workingCount == 0 && (isUnplaced || !view.isUnderWay(job.key()));
    }

    /** A service that has its count lacks nothing, even if a canary finds no node. */
    private boolean isShort() {
        return type.isOnEveryNode()
                || job.spec().groups().stream()
                        .anyMatch(group -> workingCounts.getOrDefault(group.name(), 0) < group.count());
    }

    private JobCondition withoutFault() {
        if (workingCount > 0) {
            return JobCondition.RUNNING;
        } else if (view.isUnderWay(job.key())) {
            return JobCondition.WAITING;
        } else if (hasCompleted) {
            boolean hasEmptyGroup = job.spec().groups().stream().anyMatch(group -> group.count() == 0);
            return hasEmptyGroup && ProgressReader.outcomeOf(view, job) == Progress.Outcome.STOPPED
                    ? JobCondition.of(Kind.STOPPED, "A group was scaled to 0 before its work was done.")
                    : JobCondition.COMPLETE;
        } else if (view.isRunOver(job)) {
            return JobCondition.of(Kind.FAILED, "Its run is over, and no node has done the work.");
        }
        return type.isOnEveryNode() ? JobCondition.of(Kind.WAITING, "No node suits it.") : JobCondition.WAITING;
    }

    private JobCondition explained(Kind kind, boolean isUnplaced, List<String> downGroups) {
        List<String> sentences = new ArrayList<>();
        if (failedDeployment != null) {
            StatusReason why = failedDeployment.reason();
            boolean isToldBelow = why == StatusReason.UNHEALTHY && !findings.isEmpty();
            sentences.add(
                    "The deployment of version " + failedDeployment.version().jobVersion() + " has failed"
                            + (isToldBelow || why == StatusReason.NONE ? "." : ": " + why.text() + "."));
            if (!failedDeployment.isOf(job)) {
                sentences.add("The job runs the specification of version " + job.specVersion() + ".");
            }
        }
        Map<Fault, Integer> counts = new EnumMap<>(Fault.class);
        Finding first = null;
        for (Finding finding : findings) {
            counts.merge(finding.fault(), 1, Integer::sum);
            first = finding.or(first);
        }
        counts.forEach((fault, count) -> sentences.add(fault.sentence(count)));
        Finding loss = describe(downGroups, sentences);
        if (sentences.isEmpty() && workingCount == 0) {
            sentences.add("Nothing runs any more.");
        }
        if (isUnplaced) {
            sentences.add("Allocations wait in the queue.");
        }
        first = first != null ? first : ofDeployment != null ? ofDeployment : loss;
        return new JobCondition(
                kind,
                String.join(" ", sentences),
                first == null ? null : first.allocation(),
                failedDeployment,
                failedDeployment != null && findings.isEmpty()
                        ? failedDeployment.modifyIndex()
                        : first == null ? 0 : first.modifyIndex());
    }

    /**
     * Adds what the findings do not tell about groups that are down. Returns the latest loss; null if there is none.
     */
    private @Nullable Finding describe(List<String> downGroups, List<String> sentences) {
        Finding latest = null;
        for (String group : downGroups) {
            Finding lost = faultyGroups.contains(group) ? null : losses.get(group);
            AllocationCursor row = lost == null ? null : view.cursorAt(lost.allocation());
            if (row != null) {
                sentences.add("Group " + group + " is down. Its last allocation was stopped: "
                        + row.status().causeText() + ".");
                latest = new Finding(Fault.ABANDONED, row).or(latest);
            } else if (workingCount > 0) {
                sentences.add("Group " + group + " is down.");
            }
        }
        return latest;
    }

    private void noteLoss(AllocationCursor row) {
        boolean ran = row.status().client() != ClientStatus.PENDING || row.previous() != null;
        hasAllocations = true;
        hasRun |= ran;
        if (ran
                && row.isServerTerminal()
                && row.status().cause() != StopCause.NOT_NEEDED
                && row.history().next() == null) {
            losses.put(row.group(), new Finding(Fault.ABANDONED, row).or(losses.get(row.group())));
        }
    }

    private void add(AllocationCursor row) {
        if (MovesUnderWay.isSpare(view, row)) {
            return;
        }
        if (!type.runsToCompletion()) {
            noteLoss(row);
        }
        ClientStatus client = row.status().client();
        if (failedDeployment != null
                && row.origin().deploymentId() == failedDeployment.id()
                && (client == ClientStatus.FAILED || row.status().health() == Health.UNHEALTHY)) {
            ofDeployment =
                    new Finding(client == ClientStatus.FAILED ? Fault.FAILED : Fault.UNHEALTHY, row).or(ofDeployment);
        }
        Fault fault = row.isTerminal() ? faultOfEnded(row) : faultOfLive(row);
        if (row.isTerminal() && fault != null) {
            vacancies.put(nameOf(row), new Finding(fault, row));
            return;
        }
        // Otherwise a service that crashes in a loop would seem to recover with each attempt.
        boolean isStarting = !row.isTerminal() && fault == null && client == ClientStatus.PENDING;
        if (!vacancies.isEmpty() && !(isStarting && isRetry(row))) {
            vacancies.remove(nameOf(row));
        }
        if (fault != null) {
            findings.add(new Finding(fault, row));
            faultyGroups.add(row.group());
        } else if (isStarting) {
            startingGroups.add(row.group());
        } else if (!row.isTerminal()) {
            workingCount++;
            workingCounts.merge(row.group(), 1, Integer::sum);
        }
        hasCompleted |= row.hasSucceeded() && type.runsToCompletion();
    }

    private boolean isRetry(AllocationCursor row) {
        AllocationId previousId = row.previous();
        AllocationCursor previous = previousId == null ? null : view.cursorAt(previousId);
        return previous != null && previous.origin().isOf(job);
    }

    private @Nullable Fault faultOfLive(AllocationCursor row) {
        TaskStatesRow tasks = mayHaveTasks ? ReportedTasks.stored(view, row.id()) : null;
        if (row.status().client() == ClientStatus.UNKNOWN) {
            return Fault.DISCONNECTED;
        } else if (tasks != null && ReportedTasks.awaitsRestart(tasks)) {
            return Fault.RESTARTING;
        } else if (row.status().health() == Health.HEALTHY && view.isFailing(row.id())) {
            return Fault.CHECK_FAILING;
        }
        return row.status().health() == Health.UNHEALTHY ? Fault.UNHEALTHY : null;
    }

    private @Nullable Fault faultOfEnded(AllocationCursor row) {
        if (Losses.isGivenUp(job, row)) {
            return Fault.LOST_TOO_OFTEN;
        } else if (type == JobType.SYSTEM && !isReady(row.nodeId())) {
            return null; // The job is not meant to run there.
        } else if (row.isServerTerminal() && !row.origin().isOf(job)) {
            return null; // A later version has stopped it.
        }
        ClientStatus client = row.status().client();
        if (row.status().endedAs(Outcome.TIMED_OUT)) {
            return Fault.TIMED_OUT;
        } else if (client == ClientStatus.FAILED || client == ClientStatus.LOST) {
            return client == ClientStatus.FAILED ? Fault.FAILED : Fault.LOST;
        } else if (!row.isServerTerminal()) {
            return type.runsToCompletion() ? null : Fault.EXITED;
        }
        boolean isAbandoned = type == JobType.SYSTEM ? row.transition().migrate() : row.isLeftStopped();
        return isAbandoned && type != JobType.SERVICE ? Fault.ABANDONED : null;
    }

    private boolean isReady(String nodeId) {
        NodeRow node = view.node(nodeId);
        return node != null && node.isReady();
    }

    private Name nameOf(AllocationCursor row) {
        return new Name(row.group(), row.ordinal(), type.isOnEveryNode() ? row.nodeId() : "");
    }
}
