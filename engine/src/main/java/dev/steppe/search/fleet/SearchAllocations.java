package dev.steppe.search.fleet;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.planner.PlacementTrial.Work;
import dev.steppe.search.Problem;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The live allocations of a view, the oldest first, and then the wanted ones, as the items of a search. */
final class SearchAllocations {
    final StateView view;
    final List<Entry> entries = new ArrayList<>();
    /** The cohorts in the order of their first entries. */
    final List<Cohort> cohorts = new ArrayList<>();

    private final Map<JobKey, List<Cohort>> byJob = new LinkedHashMap<>();

    /** The entries of one group of a job, of all versions. */
    static final class Cohort {
        final int number;
        final String name;
        /** The version that is or will be current; null if the job or the group no longer exists. */
        final @Nullable Work sample;

        final List<Entry> members = new ArrayList<>();

        private Cohort(int number, String name, @Nullable Work sample) {
            this.number = number;
            this.name = name;
            this.sample = sample;
        }

        /** What its members run. Only for a cohort that has a variable member. */
        Work work() {
            return Objects.requireNonNull(sample);
        }

        Job job() {
            return work().version().spec();
        }

        TaskGroup group() {
            return work().group();
        }

        boolean isOnEveryNode() {
            return sample != null && job().type().isOnEveryNode();
        }

        boolean hasVariable() {
            return members.stream().anyMatch(Entry::isVariable);
        }
    }

    /** One allocation. */
    static final class Entry {
        final int item;
        final Cohort cohort;
        final Allocation.Slot slot;
        /** The live allocation; null for a wanted allocation. */
        final @Nullable Allocation row;

        final int home;
        final int start;
        final NodeAmounts amounts;
        /** Why a live allocation must stay; null if it may move. */
        @Nullable
        Pin pin;

        boolean isOutage;
        boolean isMisplaced;
        /** The live allocation that a wanted one replaces; null if none. */
        @Nullable
        Entry replaced;

        private Entry(int item, Cohort cohort, Allocation.Slot slot, @Nullable Allocation row, int start) {
            this.item = item;
            this.cohort = cohort;
            this.slot = slot;
            this.row = row;
            this.start = start;
            home = row == null ? Problem.NO_NODE : start;
            amounts = row == null ? NodeAmounts.of(cohort.group()) : NodeAmounts.of(row.resources(), row.held());
        }

        boolean isWanted() {
            return row == null;
        }

        boolean isVariable() {
            return pin == null;
        }

        Allocation live() {
            return Objects.requireNonNull(row);
        }

        Work work() {
            return new Work(cohort.work().version(), cohort.group(), slot.ordinal());
        }
    }

    private record Live(Allocation row, int node) {}

    /** Leaves out the {@code awaited} allocations. */
    SearchAllocations(StateView view, List<Wanted> wanted, List<Allocation> awaited) {
        this.view = view;
        Set<AllocationId> gone = awaited.stream().map(Allocation::id).collect(Collectors.toSet()); // look-up only
        Map<JobKey, JobVersion> coming = new HashMap<>(); // look-up only
        Map<AllocationId, Entry> replaced = new HashMap<>(); // look-up only
        wanted.forEach(
                each -> coming.put(each.work().version().key(), each.work().version()));
        List<Live> all = new ArrayList<>();
        for (int node = 0; node < view.nodeCount(); node++) {
            for (Allocation row : view.liveAllocationsOn(node)) {
                if (!gone.contains(row.id())) {
                    all.add(new Live(row, node));
                }
            }
        }
        all.sort(Comparator.comparing(live -> live.row.id()));
        for (Live live : all) {
            Entry entry = add(live.row.slot(), live.row, live.node, coming);
            if (coming.containsKey(entry.slot.job())) {
                replaced.put(live.row.id(), entry);
            }
        }
        for (Wanted each : wanted) {
            Allocation old = each.replaced();
            add(each.work().slot(), null, each.start(), coming).replaced = old == null ? null : replaced.get(old.id());
        }
    }

    private Entry add(Allocation.Slot slot, @Nullable Allocation row, int node, Map<JobKey, JobVersion> coming) {
        Cohort cohort = cohortOf(slot, coming);
        Entry entry = new Entry(entries.size(), cohort, slot, row, node);
        entries.add(entry);
        cohort.members.add(entry);
        return entry;
    }

    private Cohort cohortOf(Allocation.Slot slot, Map<JobKey, JobVersion> coming) {
        List<Cohort> ofJob = byJob.computeIfAbsent(slot.job(), _ -> new ArrayList<>(1));
        for (int i = ofJob.size() - 1; i >= 0; i--) {
            if (ofJob.get(i).name.equals(slot.group())) {
                return ofJob.get(i);
            }
        }
        JobVersion version = coming.containsKey(slot.job()) ? coming.get(slot.job()) : view.job(slot.job());
        Work sample = version == null
                ? null
                : version.spec()
                        .group(slot.group())
                        .map(group -> new Work(version, group, 0))
                        .orElse(null);
        Cohort cohort = new Cohort(cohorts.size(), slot.group(), sample);
        cohorts.add(cohort);
        ofJob.add(cohort);
        return cohort;
    }

    /** The cohorts of each job. */
    Iterable<List<Cohort>> jobs() {
        return byJob.values();
    }

    IntStream nodes() {
        return IntStream.range(0, view.nodeCount());
    }

    /** By item, its node before the search. */
    int[] starts() {
        return entries.stream().mapToInt(entry -> entry.start).toArray();
    }

    static int[] itemsOf(List<Entry> members) {
        return members.stream().mapToInt(entry -> entry.item).toArray();
    }
}
