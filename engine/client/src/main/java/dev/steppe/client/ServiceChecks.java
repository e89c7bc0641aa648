package dev.steppe.client;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettings.Check;
import dev.steppe.jobspec.GroupSettings.CheckRestart;
import dev.steppe.jobspec.GroupSettings.Effect;
import dev.steppe.jobspec.GroupSettings.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks the checks of an allocation's services at their intervals, while its tasks run. Owned by the client's thread;
 * workers ask.
 */
final class ServiceChecks {
    private final ClientParts parts;
    private final SortedMap<String, TaskRunner> tasks;
    private final Runnable changed;
    private final List<Watched> checks = new ArrayList<>();
    private boolean isActive;

    /** A check and its latest answers. */
    private static final class Watched {
        private final Service service;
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

        private CheckResult result;
        private EventLoop.@Nullable Timer timer;

        Watched(Service service, Check check, String task) {
            this.service = service;
            this.check = check;
            this.task = task;
            serviceName = service.name();
            name = check.name();
            result = new CheckResult(service.name(), check.name(), false, "", 0, check.effect() == Effect.IGNORE);
        }
    }

    /**
     * Checks that begin when {@link #start} is called.
     *
     * @param tasks of the allocation
     * @param changed called when a check begins to pass, or to fail
     */
    ServiceChecks(ClientParts parts, GroupSettings settings, SortedMap<String, TaskRunner> tasks, Runnable changed) {
        this.parts = parts;
        this.tasks = tasks;
        this.changed = changed;
        String only = settings.tasks().size() == 1 ? settings.tasks().firstKey() : "";
        Map<String, List<Service>> services = new TreeMap<>(Map.of(only, settings.services()));
        settings.tasks()
                .forEach((task, own) -> services.merge(task, own.services(), (one, other) -> {
                    List<Service> both = new ArrayList<>(one);
                    both.addAll(other);
                    return both;
                }));
        services.forEach((task, all) -> all.forEach(service -> service.checks()
                .forEach(check ->
                        checks.add(new Watched(service, check, check.task().isEmpty() ? task : check.task())))));
    }

    /** Runs every idle check now, and again at its interval. Called after each change of a task. */
    void start() {
        isActive = true;
        checks.stream().filter(check -> check.isIdle).forEach(this::ask);
    }

    void stop() {
        isActive = false;
        for (Watched check : checks) {
            parts.loop().cancel(check.timer);
            check.isIdle = true;
        }
    }

    /** Whether all of them pass that must. */
    boolean pass() {
        return checks.stream().allMatch(one -> one.result.passes() || one.check.effect() == Effect.IGNORE);
    }

    List<CheckResult> results() {
        return checks.stream().map(check -> check.result).toList();
    }

    private void ask(Watched watched) {
        if (!isActive) {
            return;
        }
        TaskRunner runner = tasks.get(watched.task);
        // Until the task of an earlier client is found, its address is unknown, and the probe would reach the node's.
        watched.isIdle = runner != null && runner.isResuming() && watched.check.isAtTask();
        if (watched.isIdle) {
            return;
        }
        RunningTask task = runner == null ? null : runner.running().orElse(null);
        TaskRunner scope = runner == null ? tasks.values().iterator().next() : runner;
        Check check;
        List<String> service;
        List<TaskLaunch.Port> ports;
        try {
            TaskSetup setup = scope.setup();
            check = setup.replaced(watched.check);
            service = setup.replaced(List.of(watched.service.name(), watched.service.portLabel()));
            ports = setup.ports();
        } catch (DriverFault fault) {
            parts.loop().execute(() -> answered(watched, HealthProbe.Answer.failed(TaskRunner.sentence(fault))));
            return;
        }
        watched.serviceName = service.get(0);
        watched.name = check.name();
        parts.checkers().execute(() -> {
            HealthProbe.Answer answer = HealthProbe.ask(check, service.get(1), ports, task);
            parts.loop().execute(() -> answered(watched, answer));
        });
    }

    private void answered(Watched watched, HealthProbe.Answer answer) {
        if (!isActive) {
            return;
        }
        boolean isWell = answer.passes() || (answer.isWarning() && watched.check.effect() != Effect.REQUIRE_HEALTHY);
        watched.streak = isWell == watched.lastPassed ? watched.streak + 1 : 1;
        watched.lastPassed = isWell;
        boolean passed = watched.result.passes();
        int needed = isWell ? watched.check.passesNeeded() : watched.check.failuresNeeded();
        boolean passes = watched.streak >= needed ? isWell : passed;
        boolean isFirst = watched.result.timeMs() == 0;
        watched.result = new CheckResult(
                watched.serviceName,
                watched.name,
                passes,
                answer.output(),
                parts.epochMs(),
                watched.result.isIgnored());
        watched.timer = parts.loop().after(watched.check.intervalMs(), () -> ask(watched));
        if (passes != passed || isFirst) {
            changed.run();
        }
        countFailure(watched, answer);
    }

    /** Restarts the task when the check has failed too often in a row. */
    private void countFailure(Watched watched, HealthProbe.Answer answer) {
        CheckRestart restart = watched.check.restart();
        if (answer.passes() || (answer.isWarning() && restart.ignoresWarnings())) {
            watched.failureCount = 0;
            return;
        }
        List<TaskRunner> concerned = tasks.values().stream()
                .filter(task -> watched.task.isEmpty() || task.name().equals(watched.task))
                .filter(TaskRunner::isRunning)
                .toList();
        // While the task does not run, its failures say nothing about the next start.
        boolean counts =
                !concerned.isEmpty() && concerned.stream().allMatch(task -> task.sinceStartMs() >= restart.graceMs());
        watched.failureCount = counts ? watched.failureCount + 1 : 0;
        if (restart.limit() > 0 && watched.failureCount >= restart.limit()) {
            String message = "The check \"" + watched.name + "\" has failed " + watched.failureCount
                    + " times in a row: " + answer.output();
            watched.failureCount = 0;
            concerned.forEach(task -> task.restartUnhealthy(message));
        }
    }
}
