package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.Journal;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all reads of the state agree with tables that follow the journals alone (H5), that a published view never
 * changes (H6), and that only ended rows are collected (PL15). Each entry costs only its journal; all rows are read
 * after a collection and at intervals.
 */
final class ReadsChecker {
    private static final int FULL_CHECK_ENTRIES = 100;

    private final Findings findings;
    private final SortedMap<AllocationId, Allocation> allocations = new TreeMap<>();
    private final SortedMap<Long, Evaluation> evaluations = new TreeMap<>();
    private final SortedMap<Long, Deployment> deployments = new TreeMap<>();
    /** Allocations whose node was collected at level 1, which leaves them as they are. Look-up only. */
    private final Set<AllocationId> orphans = new HashSet<>();

    private StateView earlier = StateStore.ofEmptyLog().view();
    private ViewRecords earlierRecords = ViewRecords.of(earlier);

    ReadsChecker(Findings findings) {
        this.findings = findings;
    }

    void check(AppliedEntry entry) {
        StateView view = entry.after();
        for (Allocation row : view.journal().allocationRows()) {
            findings.check(row.equals(view.allocation(row.id())), "H5", "the journal has another row", row);
            Allocation old = allocations.put(row.id(), row);
            findings.check(Objects.equals(old, entry.before().allocation(row.id())), "H6", "a view changed", row);
        }
        for (long id : view.journal().evaluations()) {
            evaluations.put(id, Objects.requireNonNull(view.evaluation(id)));
        }
        for (long id : view.journal().deployments()) {
            deployments.put(id, Objects.requireNonNull(view.deployment(id)));
        }
        boolean hasCollected = entry.command() instanceof Command.Collect collect && dropCollected(collect, entry);
        if (hasCollected || view.index() >= earlier.index() + FULL_CHECK_ENTRIES) {
            checkAll(view);
        }
    }

    private boolean dropCollected(Command.Collect collect, AppliedEntry entry) {
        StateView view = entry.after();
        for (String nodeId : collect.nodes()) {
            findings.metIf(view.node(nodeId) == null, EngineMark.NODE_COLLECTED);
            if (view.node(nodeId) == null && !view.follows(ApplyRule.COLLECTED_NODES_LOSE_SHUTDOWNS)) {
                by(allocations, Allocation::nodeId)
                        .getOrDefault(nodeId, List.of())
                        .forEach(row -> orphans.add(row.id()));
            }
        }
        boolean hasDropped = drop(allocations, view::allocation, row -> row.isTerminal() && !isHeld(row));
        findings.metIf(hasDropped, EngineMark.ALLOCATION_COLLECTED);
        hasDropped |= drop(evaluations, view::evaluation, row -> row.status().isTerminal());
        hasDropped |= drop(deployments, view::deployment, row -> row.status().isTerminal());
        return hasDropped || !collect.nodes().isEmpty();
    }

    /** Whether its node still waits for its end. */
    private boolean isHeld(Allocation row) {
        return row.isShuttingDown() && !orphans.contains(row.id());
    }

    private <K, T> boolean drop(SortedMap<K, T> table, Function<K, @Nullable T> lookUp, Predicate<T> hasEnded) {
        return table.entrySet().removeIf(row -> {
            boolean isGone = lookUp.apply(row.getKey()) == null;
            findings.check(!isGone || hasEnded.test(row.getValue()), "PL15", "collected too early", row.getValue());
            return isGone;
        });
    }

    /** Checks every read of the newest view. */
    void checkAll(StateView view) {
        String change = earlierRecords.differenceTo(ViewRecords.of(earlier));
        findings.check(change.isEmpty(), "H6", "the view at " + earlier.index() + " changed", change);
        ViewRecords records = ViewRecords.of(view);
        expect("table", List.copyOf(allocations.values()), records.allocations());
        expect("table", List.copyOf(evaluations.values()), records.evaluations());
        expect("table", List.copyOf(deployments.values()), records.deployments());
        checkOpenRows(view);
        checkJobs(records.jobs());
        checkNodes(view, records.nodes());
        earlier = view;
        earlierRecords = records;
    }

    private void checkOpenRows(StateView view) {
        List<Object> open = new ArrayList<>();
        view.forEachOpenEvaluation(open::add);
        view.forEachOpenDeployment(open::add);
        Stream<?> expected = Stream.concat(
                evaluations.values().stream().filter(row -> !row.status().isTerminal()),
                deployments.values().stream().filter(row -> !row.status().isTerminal()));
        expect("open rows", expected.toList(), open);
    }

    private void checkJobs(List<ViewRecords.OfJob> jobs) {
        Map<JobKey, List<Allocation>> allocationsByJob =
                by(allocations, row -> row.slot().job());
        Map<JobKey, List<Evaluation>> evaluationsByJob = by(evaluations, Evaluation::job);
        Map<JobKey, List<Deployment>> deploymentsByJob = by(deployments, Deployment::job);
        for (ViewRecords.OfJob job : jobs) {
            expect("by job", allocationsByJob.getOrDefault(job.key(), List.of()), job.allocations());
            expect("by job", evaluationsByJob.getOrDefault(job.key(), List.of()), job.evaluations());
            expect("by job", deploymentsByJob.getOrDefault(job.key(), List.of()), job.deployments());
            boolean isUnderWay = !job.allocations().stream().allMatch(Allocation::isTerminal)
                    || !job.evaluations().stream().allMatch(row -> row.status().isTerminal());
            findings.check(isUnderWay == job.isUnderWay(), "H5", "isUnderWay contradicts the rows of", job.key());
        }
    }

    private void checkNodes(StateView view, List<ViewRecords.OfNode> nodes) {
        Map<String, List<Allocation>> byNode = by(allocations, Allocation::nodeId);
        for (ViewRecords.OfNode node : nodes) {
            List<Allocation> rows = byNode.getOrDefault(node.row().node().id(), List.of());
            expect(
                    "live by node",
                    rows.stream().filter(row -> !row.isTerminal()).toList(),
                    node.live());
            if (view.follows(ApplyRule.HELD_UNTIL_ENDED)) {
                expect("shutting down", rows.stream().filter(this::isHeld).toList(), node.shuttingDown());
            }
        }
    }

    private static <K, T> Map<K, List<T>> by(SortedMap<?, T> table, Function<T, K> key) {
        return table.values().stream().collect(Collectors.groupingBy(key)); // look-up only
    }

    private void expect(String read, List<?> expected, List<?> actual) {
        String difference = ViewRecords.difference(expected, actual);
        findings.check(difference.isEmpty(), "H5", read, difference);
    }

    /** The journal of a server's view, which follows {@code since}, must name every row that {@code batch} changed. */
    void checkJournalOfBatch(StateView view, StateView since, Collection<AppliedEntry> batch) {
        Journal journal = view.journal();
        Set<AllocationId> namedIds = new HashSet<>(journal.allocations());
        long[] namedEvaluations = journal.evaluations();
        long[] namedDeployments = journal.deployments();
        for (AppliedEntry entry : batch) {
            Journal part = entry.after().journal();
            for (AllocationId id : part.allocations()) {
                checkNamed(namedIds.contains(id), id, since::allocation, view::allocation);
            }
            for (long id : part.evaluations()) {
                checkNamed(Arrays.binarySearch(namedEvaluations, id) >= 0, id, since::evaluation, view::evaluation);
            }
            for (long id : part.deployments()) {
                checkNamed(Arrays.binarySearch(namedDeployments, id) >= 0, id, since::deployment, view::deployment);
            }
        }
    }

    private <K, T> void checkNamed(boolean isNamed, K id, Function<K, @Nullable T> then, Function<K, @Nullable T> now) {
        T row = isNamed ? null : now.apply(id);
        findings.check(row == null || row.equals(then.apply(id)), "H5", "the journal of a batch omits", row);
    }
}
