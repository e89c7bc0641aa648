package dev.steppe.demo;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Every state that the rollouts of one job went through, from committed entries: for each version the lines of statuses
 * of all regions, in the order in which they were seen. Every server calls {@link #onView} on its apply agent.
 * Thread-safe: uses one lock, held for a few look-ups.
 */
final class RolloutHistory {
    private static final String DOWN = "down";
    private static final String NOTHING = "-";

    private final JobKey job;
    private final List<String> regions;
    private final Map<String, StateView> views = new TreeMap<>();
    /** By version, the status of each region's part. */
    private final Map<Long, Map<String, String>> statuses = new TreeMap<>();

    private final Map<Long, List<List<String>>> lines = new TreeMap<>();
    private final Set<String> down = new HashSet<>();
    private long changeCount;

    /** @param regions in list order */
    RolloutHistory(JobKey job, List<String> regions) {
        this.job = job;
        this.regions = regions;
    }

    /** Names in list order. */
    List<String> regions() {
        return regions;
    }

    /** A server of {@code region} applied a view. */
    synchronized void onView(String region, StateView view) {
        StateView before = views.get(region);
        if (before != null && view.index() <= before.index()) {
            return;
        }
        views.put(region, view);
        boolean isMoved = before == null || !before.allocationsOfJob(job).equals(view.allocationsOfJob(job));
        changeCount += isMoved ? 1 : 0;
        for (Deployment deployment : view.deploymentsOfJob(job)) {
            if (deployment.membership() != null) {
                long version = deployment.version().jobVersion();
                String status = (deployment.isHeld() ? DeploymentStatus.PAUSED : deployment.status()).text();
                statuses.computeIfAbsent(version, _ -> new TreeMap<>()).put(region, status);
                add(version);
            }
        }
    }

    /** Shows {@code region} as down, or again as it is. */
    synchronized void setDown(String region, boolean isDown) {
        if (isDown ? down.add(region) : down.remove(region)) {
            statuses.keySet().forEach(this::add);
        }
    }

    private void add(long version) {
        List<List<String>> all = lines.computeIfAbsent(version, _ -> new ArrayList<>());
        List<String> line = line(version);
        if (all.isEmpty() || !all.get(all.size() - 1).equals(line)) {
            all.add(line);
            changeCount++;
        }
    }

    /** What {@code version} has come to: a status for each region, {@code -} for one without a part in it. */
    synchronized List<String> line(long version) {
        Map<String, String> known = statuses.getOrDefault(version, Map.of());
        return regions.stream()
                .map(region -> down.contains(region) ? DOWN : known.getOrDefault(region, NOTHING))
                .toList();
    }

    /** The lines of {@code version} from {@code from} on, the current one last. */
    synchronized List<List<String>> lines(long version, int from) {
        List<List<String>> all = lines.getOrDefault(version, List.of());
        return from < all.size() ? List.copyOf(all.subList(from, all.size())) : List.of(line(version));
    }

    /** Position of the current line of {@code version}. */
    synchronized int position(long version) {
        return Math.max(0, lines.getOrDefault(version, List.of()).size() - 1);
    }

    /** How much has happened; grows when a status or an allocation changes. */
    synchronized long changeCount() {
        return changeCount;
    }

    /** The newest view of {@code region}; null before its first. */
    synchronized @Nullable StateView view(String region) {
        return views.get(region);
    }

    /** The name of the release that is {@code version} in {@code region}; empty if it is not known there. */
    String release(String region, long version) {
        StateView view = view(region);
        JobVersion row = view == null ? null : view.jobVersion(job, version);
        return row == null ? "" : row.spec().name();
    }

    /** The releases of what runs in {@code region}, joined by {@code +}; {@code -} if nothing does. */
    String running(String region) {
        TreeSet<String> releases = new TreeSet<>();
        live(region)
                .forEach(allocation ->
                        releases.add(release(region, allocation.origin().jobVersion())));
        return releases.isEmpty() ? NOTHING : String.join("+", releases);
    }

    /** The allocations of the job that are wanted in {@code region} and have not ended. */
    List<Allocation> live(String region) {
        StateView view = view(region);
        return view == null
                ? List.of()
                : view.allocationsOfJob(job).stream()
                        .filter(allocation -> !allocation.isTerminal())
                        .toList();
    }

    /** The jobs that a periodic or parameterized job has started in {@code region}. */
    int childCount(String region) {
        StateView view = view(region);
        int[] count = new int[1];
        if (view != null) {
            view.forEachJob(row -> count[0] += row.spec().lineage().parentId().equals(job.id()) ? 1 : 0);
        }
        return count[0];
    }

    /** The healthy allocations that the deployment of {@code version} has in {@code region}. */
    int healthyCount(String region, long version) {
        StateView view = view(region);
        int count = 0;
        for (Deployment deployment : view == null ? List.<Deployment>of() : view.deploymentsOfJob(job)) {
            if (deployment.membership() != null && deployment.version().jobVersion() == version) {
                count = deployment.groups().stream()
                        .mapToInt(Deployment.GroupState::healthyCount)
                        .sum();
            }
        }
        return count;
    }

    /**
     * Whether all allocations of {@code version} are healthy in a region whose leader has not yet recorded that. Until
     * then the region refuses a release.
     */
    boolean isCompletionPending(long version) {
        return regions().stream()
                .map(this::view)
                .filter(Objects::nonNull)
                .flatMap(view -> view.deploymentsOfJob(job).stream())
                .filter(deployment -> deployment.version().jobVersion() == version)
                .anyMatch(deployment -> deployment.status() == DeploymentStatus.RUNNING
                        && deployment.isHealthy()
                        && !deployment.isBaking());
    }

    /** Regions in the order in which they began with {@code version}; two that began at once in list order. */
    List<String> order(long version) {
        List<String> order = new ArrayList<>();
        for (List<String> line : lines(version, 0)) {
            for (int i = 0; i < regions.size(); i++) {
                boolean isBegun = List.of("running", "blocked", "unblocking", "successful")
                        .contains(line.get(i));
                if (isBegun && !order.contains(regions.get(i))) {
                    order.add(regions.get(i));
                }
            }
        }
        return order;
    }

    /** The most regions that were running {@code version} at once. */
    int mostRunning(long version) {
        int most = 0;
        for (List<String> line : lines(version, 0)) {
            most = Math.max(most, (int) line.stream().filter("running"::equals).count());
        }
        return most;
    }
}
