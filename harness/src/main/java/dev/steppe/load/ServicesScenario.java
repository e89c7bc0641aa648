package dev.steppe.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.state.StateView;
import dev.steppe.workload.FleetGenerator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Services with two dynamic ports, each in a rolling update of one allocation at a time. An operation: a node reports
 * that a new allocation is healthy, and the next one is replaced or the deployment succeeds. A round takes the oldest
 * update to its end. Each service is updated once, so that its history does not depend on how many are open.
 */
final class ServicesScenario implements Scenario {
    private static final long DEADLINE_MS = TimeUnit.HOURS.toMillis(24);
    private static final Update ROLLING = new Update(1, 0, DEADLINE_MS / 2, DEADLINE_MS, false);
    private static final NetworkAsk PORTS = new NetworkAsk(
            "", List.of(new NetworkAsk.Port("http", 0, 0, "", false), new NetworkAsk.Port("admin", 0, 0, "", false)));

    private final LoadOptions options;
    private final ArrayDeque<JobKey> updating = new ArrayDeque<>();
    private final List<Allocation> replaced = new ArrayList<>();
    private int serviceCount;

    ServicesScenario(LoadOptions options) {
        this.options = options;
    }

    @Override
    public List<Node> nodes() {
        return new FleetGenerator(options.seed(), FleetGenerator.DENSE).nodes(options.nodes());
    }

    @Override
    public void prepare(LoadRegion region) throws OperatingFault {
        beginUpdates(region, options.standingCount() - 1);
    }

    @Override
    public void refill(LoadRegion region, int wantedCount) throws OperatingFault {
        region.report(replaced, Allocation.ClientStatus.COMPLETE, Allocation.Health.HEALTHY);
        replaced.clear();
        beginUpdates(region, 1);
    }

    /** Starts new services, and submits their second versions once the first are healthy. */
    private void beginUpdates(LoadRegion region, int count) throws OperatingFault {
        List<JobKey> keys = new ArrayList<>();
        while (keys.size() < count) {
            keys.add(JobKey.of(PREFIX + "-" + serviceCount++));
        }
        long placedCount = region.placedCount() + (long) count * options.count();
        region.submit(keys.stream().map(key -> service(key, 1)).toList());
        region.awaitPlanned(placedCount);
        if (region.placedCount() < placedCount) {
            throw new OperatingFault("the services do not fit on the fleet: run it with more --nodes");
        }
        region.await(
                view -> keys.stream().allMatch(key -> unreported(view, key).size() == options.count()),
                "the services to be placed");
        StateView placed = region.view();
        reportHealthy(
                region,
                keys.stream().flatMap(key -> unreported(placed, key).stream()).toList());
        region.await(view -> keys.stream().allMatch(key -> isDeployed(view, key)), "the services to be deployed");
        region.submit(keys.stream().map(key -> service(key, 2)).toList());
        region.await(
                view -> region.placedCount() >= placedCount + count
                        && keys.stream().noneMatch(key -> unreported(view, key).isEmpty()),
                "the updates to begin");
        updating.addAll(keys);
    }

    private Job service(JobKey key, int release) {
        Task task =
                Task.of("server", "exec", 50, 64).withEnv(new TreeMap<>(Map.of("RELEASE", Integer.toString(release))));
        TaskGroup group = TaskGroup.of("web", options.count(), task)
                .withUpdate(ROLLING)
                .withNeeds(new GroupNeeds(PORTS, List.of(), false, false));
        return Job.of(key.id(), group);
    }

    @Override
    public int runRound(LoadRegion region, int wantedCount) throws OperatingFault {
        JobKey key = updating.removeFirst();
        for (int leftCount = options.count() - 1; leftCount >= 0; leftCount--) {
            List<Allocation> starting = unreported(region.view(), key);
            long placedCount = region.placedCount();
            reportHealthy(region, starting);
            if (leftCount == 0) {
                region.await(view -> isDeployed(view, key), "a deployment to succeed");
            } else {
                region.await(
                        view -> region.placedCount() > placedCount && hasSuccessor(view, starting.get(0)),
                        "an update to go on");
            }
        }
        region.view().allocationsOfJob(key).stream()
                .filter(Allocation::isShuttingDown)
                .forEach(replaced::add);
        return options.count();
    }

    private static void reportHealthy(LoadRegion region, List<Allocation> rows) throws OperatingFault {
        region.report(rows, Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY);
    }

    private static boolean hasSuccessor(StateView view, Allocation healthy) {
        return unreported(view, healthy.slot().job()).stream()
                .anyMatch(row -> row.createIndex() > healthy.createIndex());
    }

    private static List<Allocation> unreported(StateView view, JobKey key) {
        return view.allocationsOfJob(key).stream()
                .filter(row -> row.status().client() == Allocation.ClientStatus.PENDING)
                .toList();
    }

    private static boolean isDeployed(StateView view, JobKey key) {
        return view.deploymentsOfJob(key).stream()
                .allMatch(deployment -> deployment.status() == DeploymentStatus.SUCCESSFUL);
    }
}
