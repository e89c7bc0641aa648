package dev.steppe.client;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.health.HealthProbe;
import dev.steppe.client.machine.EventLoop;
import dev.steppe.client.provider.ResolvedCheck;
import dev.steppe.client.provider.ServiceInstance.Health;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettings.Check;
import dev.steppe.jobspec.GroupSettings.CheckRestart;
import dev.steppe.jobspec.GroupSettings.Effect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the checks of an allocation's services at their intervals, while its tasks run. Owned by the client's thread;
 * workers run the probes.
 */
final class ServiceChecks {
    private final ClientParts parts;
    private final GroupTasks tasks;
    private final Targets targets;
    private final Runnable changed;
    private final List<Watched> checks = new ArrayList<>();
    private final Map<ServiceDeclaration, List<Watched>> byService = new HashMap<>(); // look-up only
    private boolean isActive;

    /** Where the checks are resolved. */
    interface Targets {
        /** The check with this ordinal among those of {@code service}; null while its address is not known. */
        @Nullable
        Target of(ServiceDeclaration service, int ordinal) throws DriverFault;
    }

    /** What to probe, and the name under which its service is registered. */
    record Target(String serviceName, ResolvedCheck resolved) {}

    /** A check and its latest answers. */
    private static final class Watched {
        private final ServiceDeclaration service;
        private final int ordinal;
        private final Check check;
        private final String task;
        /** With the values of their targets, once the check has run. */
        private String serviceName;

        private String name;
        private int streak;
        private boolean lastPassed;
        /** Failures in a row that count for a restart of the task. */
        private int failureCount;

        /** Whether it has neither a probe under way nor a timer. */
        private boolean isIdle = true;

        /** Whether the latest probe could not be run. */
        private boolean isInDoubt;

        private CheckResult result;
        private Health health = Health.PENDING;
        private EventLoop.@Nullable Timer timer;

        Watched(ServiceDeclaration service, AssignedAllocation allocation, int ordinal, String onlyTask) {
            this.service = service;
            this.ordinal = ordinal;
            check = service.service().checks().get(ordinal);
            String owner = service.owner().isEmpty() ? onlyTask : service.owner();
            task = check.task().isEmpty() ? owner : check.task();
            serviceName = service.name(allocation.job(), allocation.slot().group());
            name = service.checkName(check, allocation.job(), allocation.slot().group());
            result = new CheckResult(serviceName, name, false, "", 0, check.effect() == Effect.IGNORE);
        }
    }

    /** The latest result of a check; its time is 0 if the check has not run. */
    record Status(Health health, CheckResult result) {}

    /**
     * Checks that begin when {@link #start} is called.
     *
     * @param changed called when the health of a check changes
     */
    ServiceChecks(
            ClientParts parts,
            AssignedAllocation allocation,
            GroupSettings settings,
            GroupTasks tasks,
            Targets targets,
            Runnable changed) {
        this.parts = parts;
        this.tasks = tasks;
        this.targets = targets;
        this.changed = changed;
        String only = settings.tasks().size() == 1 ? settings.tasks().firstKey() : "";
        for (ServiceDeclaration service : ServiceDeclaration.allOf(settings)) {
            List<Watched> own = IntStream.range(0, service.service().checks().size())
                    .mapToObj(ordinal -> new Watched(service, allocation, ordinal, only))
                    .toList();
            checks.addAll(own);
            byService.put(service, own);
        }
    }

    boolean isActive() {
        return isActive;
    }

    /** In the order of the service's checks. */
    List<Status> statuses(ServiceDeclaration service) {
        return byService.getOrDefault(service, List.of()).stream()
                .map(watched -> new Status(watched.health, watched.result))
                .toList();
    }

    /** Runs every idle check now, and again at its interval. Called after each change of a task. */
    void start() {
        isActive = true;
        checks.stream().filter(check -> check.isIdle).forEach(this::probe);
    }

    void stop() {
        isActive = false;
        for (Watched check : checks) {
            parts.loop().cancel(check.timer);
            check.isIdle = true;
        }
    }

    /** For people, about the first check that must pass and does not; empty if there is none. */
    String problem() {
        return checks.stream()
                .filter(watched -> (watched.isInDoubt || !watched.result.passes()) && !watched.result.isIgnored())
                .findFirst()
                .map(watched -> "the check \"" + watched.result.check() + "\" "
                        + (watched.isInDoubt ? "could not be run" : "does not pass"))
                .orElse("");
    }

    List<CheckResult> results() {
        return checks.stream().map(check -> check.result).toList();
    }

    private void probe(Watched watched) {
        if (!isActive) {
            return;
        }
        TaskRunner runner = tasks.byName().get(watched.task);
        Target target;
        try {
            // Until the task of an earlier client is found, a script would fail.
            boolean isEarly = runner != null
                    && runner.isResuming()
                    && watched.check.kind().equals("script");
            target = isEarly ? null : targets.of(watched.service, watched.ordinal);
        } catch (DriverFault fault) {
            watched.isIdle = false;
            parts.loop().execute(() -> answered(watched, HealthProbe.Result.notRun(TaskRunner.message(fault))));
            return;
        }
        watched.isIdle = target == null;
        if (target == null) {
            return;
        }
        RunningTask task = runner == null ? null : runner.running().orElse(null);
        watched.serviceName = target.serviceName();
        watched.name = target.resolved().check().name();
        parts.checkers().execute(() -> {
            HealthProbe.Result result = HealthProbe.probe(target.resolved(), task);
            parts.loop().execute(() -> answered(watched, result));
        });
    }

    private void answered(Watched watched, HealthProbe.Result result) {
        if (!isActive) {
            return;
        }
        boolean passed = watched.result.passes();
        boolean isFirst = watched.result.timeMs() == 0;
        Health before = watched.health;
        boolean wasInDoubt = watched.isInDoubt;
        watched.isInDoubt = !result.hasRun();
        boolean passes = (watched.isInDoubt && hasVerdict(watched)) ? passed : judge(watched, result);
        watched.result = new CheckResult(
                watched.serviceName,
                watched.name,
                passes,
                watched.isInDoubt ? "the check could not be run: " + result.output() : result.output(),
                parts.epochMs(),
                watched.result.isIgnored());
        watched.timer = parts.loop().after(watched.check.intervalMs(), () -> probe(watched));
        if (passes != passed || isFirst || watched.health != before || watched.isInDoubt != wasInDoubt) {
            changed.run();
        }
        if (result.hasRun()) {
            countFailure(watched, result);
        }
    }

    /** Whether the check has a result from the current run of its task. */
    private boolean hasVerdict(Watched watched) {
        long timeMs = watched.result.timeMs();
        return timeMs != 0
                && timeMs >= tasks.scope(watched.task).history().state().startedAtMs();
    }

    /** Updates the health of the check, and returns whether it passes now. */
    private static boolean judge(Watched watched, HealthProbe.Result result) {
        boolean isWell = result.passes() || (result.isWarning() && watched.check.effect() != Effect.REQUIRE_HEALTHY);
        watched.streak = isWell == watched.lastPassed ? watched.streak + 1 : 1;
        watched.lastPassed = isWell;
        if (watched.streak < (isWell ? watched.check.passesNeeded() : watched.check.failuresNeeded())) {
            return watched.result.passes();
        }
        watched.health = result.passes() ? Health.PASSING : result.isWarning() ? Health.WARNING : Health.CRITICAL;
        return isWell;
    }

    /** Restarts the task when the check has failed too often in a row. */
    private void countFailure(Watched watched, HealthProbe.Result result) {
        CheckRestart restart = watched.check.restart();
        if (result.passes() || (result.isWarning() && restart.ignoresWarnings())) {
            watched.failureCount = 0;
            return;
        }
        List<TaskRunner> concerned = tasks.byName().values().stream()
                .filter(task -> watched.task.isEmpty() || task.name().equals(watched.task))
                .filter(TaskRunner::isRunning)
                .toList();
        // While the task does not run, its failures say nothing about the next start.
        boolean counts =
                !concerned.isEmpty() && concerned.stream().allMatch(task -> task.sinceStartMs() >= restart.graceMs());
        watched.failureCount = counts ? watched.failureCount + 1 : 0;
        if (restart.limit() > 0 && watched.failureCount >= restart.limit()) {
            String message = "The check \"" + watched.name + "\" has failed " + watched.failureCount
                    + " times in a row: " + result.output();
            watched.failureCount = 0;
            concerned.forEach(task -> task.restartUnhealthy(message));
        }
    }
}
