package dev.steppe.client;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.AllocationProgress.Interruption;
import dev.steppe.client.AllocationProgress.TaskProgress;
import dev.steppe.client.disk.DiskSnapshot;
import dev.steppe.client.disk.TaskDirectories;
import dev.steppe.client.health.HealthTracker;
import dev.steppe.client.machine.EventLoop;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettingsReader;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskLife.Phase;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.placement.TaskStateKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of one allocation in their order: prestart, main, poststart, and poststop when the others have ended.
 * After every change it compares where the tasks are with where they should be, and does the next step; a restarted
 * client therefore goes on wherever it was. Owned by the client's thread.
 */
final class AllocationRunner {
    private static final long NOT_STARTED = Long.MAX_VALUE;

    private final ClientParts parts;
    private final TaskDirectories directories;
    private final boolean hasNomadAddresses;
    private final Consumer<AllocationRunner> changed;
    private final SortedMap<String, TaskRunner> tasks = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();
    private final StartConfirmation confirmation;
    private final GroupTasks groupTasks;
    private final AllocationServices services;
    private final AllocationNetwork network;
    private ServiceChecks checks;
    private AssignedAllocation allocation;
    private GroupSettings settings;
    private HealthTracker health;
    private EventLoop.@Nullable Timer healthTimer;
    private EventLoop.@Nullable Timer durationTimer;
    private long durationTimerMs;
    private boolean mayHaveBegun;
    private boolean isChecked;
    private boolean isStarted;
    private boolean isStopping;
    private boolean hasDelayBegun;
    private boolean isDelayed;
    private boolean isAdvancing;
    private boolean isChangedAgain;
    private String description;
    private @Nullable Interruption interruption;

    /** When its first main task first started, by {@link ClientParts#steadyMs}; {@link #NOT_STARTED} before. */
    private long startedMs;

    /**
     * An allocation that begins when {@link #start} is called.
     *
     * @param earlier what an earlier client did; null if none
     * @param changed called after each change, to store and report it
     */
    AllocationRunner(
            ClientParts parts,
            AssignedAllocation allocation,
            GroupSettingsCache settingsCache,
            TaskDirectories directories,
            @Nullable AllocationProgress earlier,
            Consumer<AllocationRunner> changed) {
        this.parts = parts;
        this.allocation = allocation;
        this.directories = directories;
        this.changed = changed;
        hasNomadAddresses = earlier == null || earlier.hasNomadAddresses();
        settings = settingsCache.read(allocation.job().type(), allocation.group(), problems);
        isStopping = earlier != null && earlier.isStopping();
        description = earlier == null ? "" : earlier.description();
        interruption = earlier == null ? null : earlier.interruption();
        Health decided =
                earlier != null && earlier.healthOf() == allocation.deploymentId() ? earlier.health() : Health.UNKNOWN;
        health = new HealthTracker(allocation.healthRules(), parts.loop().nowMs(), decided);
        confirmation = new StartConfirmation(
                parts.machine().bootId(), earlier, () -> any(TaskRunner::isResuming), () -> changed.accept(this));
        network = new AllocationNetwork(parts, allocation, this::advance, message -> fail("Setup Failure", message));
        for (Task task : allocation.group().tasks()) {
            TaskProgress progress = earlier == null ? null : earlier.tasks().get(task.name());
            isChecked |= progress != null
                    && (progress.runCount() > 0 || progress.state().phase() == TaskState.Phase.DEAD);
            tasks.put(task.name(), runner(task, progress));
        }
        tasks.values().forEach(task -> task.groupDelayChanged(settings.shutdownDelayMs()));
        long latestMs = latestStartMs();
        startedMs = earlier == null || latestMs == NOT_STARTED ? NOT_STARTED : latestMs - earlier.ranBeforeMs();
        groupTasks = new GroupTasks(parts, tasks, network::addresses, this::advance);
        services = new AllocationServices(parts, allocation, settings, groupTasks, earlier, this::servicesChanged);
        checks = newChecks();
    }

    /**
     * An earlier client had it, whose latest progress a power cut may have lost. One that still awaits its
     * predecessor's data has not begun: its poststop tasks would create an empty disk for its replacement to take over.
     */
    void restored() {
        DiskSnapshot disk = new DiskSnapshot(directories, allocation.group());
        mayHaveBegun = !allocation.keepsData() || parts.machine().onHost(disk::exists, true);
        refreshServices();
        // The earlier client may have ended between the death of a task and the revocation of its token.
        parts.loop()
                .execute(() -> tasks.values().stream()
                        .filter(TaskRunner::isDead)
                        .forEach(task -> task.prerequisites().discard()));
    }

    private ServiceChecks newChecks() {
        return new ServiceChecks(parts, allocation, settings, groupTasks, services::target, this::advance);
    }

    private void servicesChanged() {
        if (health.health() == Health.UNKNOWN && !isEnding()) {
            advance();
        }
    }

    private void refreshServices() {
        services.refresh(isChecked && !isEnding(), checks);
    }

    private TaskRunner runner(Task task, @Nullable TaskProgress progress) {
        JobType type = allocation.job().type();
        boolean isBatch = type == JobType.BATCH || type == JobType.SYSBATCH;
        TaskLife life = task.life();
        boolean endsBySuccess = !life.sidecar() && (isBatch || life.phase() != Phase.MAIN);
        return new TaskRunner(
                parts,
                allocation,
                task,
                settingsOf(task),
                directories,
                hasNomadAddresses,
                endsBySuccess,
                progress,
                confirmation,
                this::advance);
    }

    private GroupSettings.Task settingsOf(Task task) {
        GroupSettings.Task own = settings.tasks().get(task.name());
        if (own == null) {
            throw new IllegalStateException("no settings were read for the task " + task.name());
        }
        return own;
    }

    AssignedAllocation allocation() {
        return allocation;
    }

    Optional<TaskRunner> task(String name) {
        return Optional.ofNullable(tasks.get(name));
    }

    /** Takes over a run of an earlier client; false if it is not the latest one of a task that is not dead. */
    boolean adopt(String runId) {
        return any(task -> task.adopt(runId));
    }

    boolean needs(String runId) {
        return any(task -> task.needs(runId));
    }

    /** A server wants the allocation here. */
    void confirm() {
        confirmation.confirm();
        advance();
    }

    /** Takes a newer version of the job that needs no new processes. */
    void update(AssignedAllocation newer) {
        List<String> found = new ArrayList<>();
        GroupSettings newSettings = GroupSettingsReader.read(newer.job().type(), newer.group(), found);
        boolean isOtherDeployment = newer.deploymentId() != allocation.deploymentId();
        allocation = newer;
        if (found.isEmpty()) {
            boolean isSame = newSettings.equals(settings);
            settings = newSettings;
            if (!isSame) {
                checks.stop();
                checks = newChecks();
            }
            newer.group().tasks().forEach(task -> {
                TaskRunner runner = tasks.get(task.name());
                if (runner != null) {
                    runner.update(task, settingsOf(task));
                    runner.groupDelayChanged(settings.shutdownDelayMs());
                }
            });
        }
        services.update(newer, settings);
        if (isOtherDeployment) {
            health = new HealthTracker(newer.healthRules(), parts.loop().nowMs(), Health.UNKNOWN);
        }
        advance();
    }

    /** Checks whether the allocation can run here at all, and begins. */
    void start() {
        if (isStarted) {
            return;
        }
        isStarted = true;
        if (isChecked || isStopping) {
            isChecked = true;
            advance();
            return;
        }
        if (!problems.isEmpty()) {
            refuse(String.join("; ", problems));
            return;
        }
        AssignedAllocation checked = allocation;
        parts.offload(
                () -> {
                    for (Task task : checked.group().tasks()) {
                        new TaskSetup(parts, checked, task, settingsOf(task), directories, hasNomadAddresses).check();
                    }
                    return "";
                },
                (done, fault) -> {
                    if (fault != null) {
                        refuse(fault instanceof OperatingFault ? String.valueOf(fault.getMessage()) : fault.toString());
                    } else {
                        isChecked = true;
                        advance();
                    }
                });
    }

    private void refuse(String message) {
        fail("Failed Validation", message);
    }

    private void fail(String eventType, String message) {
        description = message;
        isChecked = true;
        isAdvancing = true; // One report for all tasks.
        tasks.values().stream().filter(task -> !task.isDead()).forEach(task -> task.refuse(eventType, message));
        isAdvancing = false;
        advance();
    }

    /** Its tasks may read these variables now. */
    void variablesChanged(@Nullable Map<String, Map<String, String>> items) {
        tasks.values().forEach(task -> task.prerequisites().templates().variablesChanged(items));
    }

    /** Whether a change of the variables matters to a task. */
    boolean isWatchingVariables() {
        return any(task -> !task.isDead() && task.prerequisites().templates().areWatchingVariables());
    }

    /** The client has ended, and with it its thread. Tasks go on. */
    void close() {
        tasks.values().forEach(task -> task.prerequisites().close());
    }

    /** How much of each task's output is kept. */
    SortedMap<String, Long> logMaxBytes() {
        SortedMap<String, Long> maxBytes = new TreeMap<>();
        settings.tasks().forEach((name, task) -> maxBytes.put(name, task.logs().maxBytes()));
        return maxBytes;
    }

    /** Whether it has begun; before, it holds nothing. */
    boolean isStarted() {
        return isStarted;
    }

    /** Stops all tasks by the client's own decision. The servers learn the reason from an event. */
    void stopUnasked(String reason) {
        stopUnasked(Interruption.BY_CLIENT, reason);
    }

    private void stopUnasked(Interruption cause, String reason) {
        if (!isEnding()) {
            groupTasks.scope("").history().add(TaskStateKeys.STOPPED_EVENT, reason);
        }
        stop(cause, reason);
    }

    /** Stops all tasks, after the delay that the job wants. */
    void stop(String reason) {
        stop(Interruption.REQUESTED, reason);
    }

    private void stop(Interruption cause, String reason) {
        if (isStopping || isDead()) {
            return;
        }
        interruption = isEnding() ? null : cause; // Work that is done, or has failed, keeps its outcome.
        isStopping = true;
        description = hasFailed() && !description.isEmpty() ? description : reason;
        if (!isStarted) {
            start();
        } else {
            beginShutdownDelay();
        }
        advance();
    }

    private void beginShutdownDelay() {
        if (!hasDelayBegun && settings.shutdownDelayMs() > 0) {
            hasDelayBegun = true;
            isDelayed = true;
            parts.loop().after(settings.shutdownDelayMs(), () -> {
                isDelayed = false;
                advance();
            });
        }
    }

    /** Stops the tasks without the delays of the group and of the tasks, if it is stopping. */
    void skipShutdownDelay() {
        if (isStopping) {
            isDelayed = false;
            tasks.values().forEach(TaskRunner::skipShutdownDelay);
            advance();
        }
    }

    /** Stops the tasks, and then goes through their phases again. Returns false if the allocation is ending. */
    boolean restartAll(String message) {
        if (isEnding()) {
            return false;
        }
        isAdvancing = true; // No task starts before all are rewinding.
        tasks.values().stream()
                .filter(task -> task.life().phase() != Phase.POSTSTOP)
                .forEach(task -> task.rewind(message));
        isAdvancing = false;
        advance();
        return true;
    }

    /** Whether nothing of it runs, or will run again, and its network is gone. */
    boolean isDead() {
        return all(TaskRunner::isDead) && network.isAbsent();
    }

    /** Does what is to be done next. Called after every change; a change during the call leads to another round. */
    private void advance() {
        if (isAdvancing) {
            isChangedAgain = true;
            return;
        }
        isAdvancing = true;
        try {
            do {
                isChangedAgain = false;
                step();
            } while (isChangedAgain);
        } finally {
            isAdvancing = false;
        }
        refreshServices();
        services.publish();
        watchHealth();
        changed.accept(this);
    }

    private void step() {
        if (!isChecked) {
            return;
        }
        startedMs = Math.min(startedMs, latestStartMs());
        limitDuration();
        describeFailure();
        if (!isStopping && isEnding() && any(AllocationRunner::mayServe)) {
            beginShutdownDelay();
        }
        if (!isDelayed) {
            if (isEnding()) {
                end();
            } else if (network.require(tasks.values())) {
                begin();
            }
        }
    }

    /** The first task that fails is the cause of the end. */
    private void describeFailure() {
        for (TaskRunner task : tasks.values()) {
            if (description.isEmpty() && !task.history().failure().isEmpty()) {
                description = "task \"" + task.name() + "\": " + task.history().failure();
            }
        }
    }

    /** Whether requests to the group's services may still reach the task. */
    private static boolean mayServe(TaskRunner task) {
        return task.life().phase() != Phase.POSTSTOP && (task.isRunning() || task.isRecovering());
    }

    private boolean isEnding() {
        boolean isWorkDone =
                all(task -> task.life().phase() == Phase.POSTSTOP || task.life().sidecar() || task.isDead());
        return isStopping || hasFailed() || isLeaderDead() || isWorkDone;
    }

    private boolean isLeaderDead() {
        return any(task -> task.life().leader() && task.isDead());
    }

    private boolean hasFailed() {
        return any(task -> task.history().hasFailed());
    }

    private boolean any(Predicate<TaskRunner> condition) {
        return tasks.values().stream().anyMatch(condition);
    }

    private boolean all(Predicate<TaskRunner> condition) {
        return tasks.values().stream().allMatch(condition);
    }

    private void begin() {
        if (any(TaskRunner::isRewinding)) {
            return;
        }
        start(Phase.PRESTART);
        boolean isPrestartDone = all(task -> task.life().phase() != Phase.PRESTART
                || (task.life().sidecar() ? task.isRunning() || task.hasStarted() : task.isDead()));
        if (!isPrestartDone) {
            return;
        }
        start(Phase.MAIN);
        if (all(task -> task.life().phase() != Phase.MAIN || task.hasStarted())) {
            checks.start();
            start(Phase.POSTSTART);
        }
    }

    private void start(Phase phase) {
        tasks.values().stream().filter(task -> task.life().phase() == phase).forEach(TaskRunner::start);
    }

    /** The earliest among the latest starts of its main tasks. */
    private long latestStartMs() {
        long earliestMs = NOT_STARTED;
        for (TaskRunner task : tasks.values()) {
            if (task.life().phase() == Phase.MAIN && task.history().hasStarted()) {
                earliestMs = Math.min(earliestMs, task.startedMs());
            }
        }
        return earliestMs;
    }

    /** Sets the timer for the limit of its current version. */
    private void limitDuration() {
        long limitMs = allocation.group().policies().maxRunDurationMs();
        long maxMs = limitMs == 0 || startedMs == NOT_STARTED || isEnding() ? 0 : limitMs;
        if (maxMs == 0 || maxMs != durationTimerMs) {
            parts.loop().cancel(durationTimer);
            durationTimer = null;
        }
        durationTimerMs = maxMs;
        if (maxMs > 0 && durationTimer == null) {
            durationTimer = parts.loop().after(Math.max(0, startedMs + maxMs - parts.steadyMs()), this::timeOut);
        }
    }

    /** The run of an earlier client may have succeeded in time, so it is found first. */
    private void timeOut() {
        if (any(TaskRunner::isResuming)) {
            durationTimer = null; // The next step sets it again.
        } else if (!isEnding()) {
            stopUnasked(Interruption.TIME_LIMIT, StopCause.TIME_LIMIT.text());
        }
    }

    /** Ends the leader first, then the others, then those that served them, and lets the last ones clean up. */
    private void end() {
        checks.stop();
        List<Predicate<TaskRunner>> order = List.of(
                task -> task.life().leader(),
                task -> !task.life().sidecar() && task.life().phase() != Phase.POSTSTOP,
                task -> task.life().phase() != Phase.POSTSTOP);
        for (Predicate<TaskRunner> group : order) {
            tasks.values().stream().filter(group).forEach(this::stopTask);
            if (!all(task -> !group.test(task) || task.isDead())) {
                return;
            }
        }
        // Only an allocation of which nothing was even set up leaves nothing to clean up.
        boolean hasBegun = mayHaveBegun || any(TaskRunner::hasBegun);
        if (hasBegun && !all(TaskRunner::isDead) && !network.require(tasks.values())) {
            return; // A reboot has taken it from the poststop tasks.
        }
        tasks.values().stream()
                .filter(task -> task.life().phase() == Phase.POSTSTOP)
                .forEach(hasBegun ? TaskRunner::start : TaskRunner::stop);
        if (all(TaskRunner::isDead)) {
            network.remove();
        }
    }

    /** Stops {@code task}, and records it among its events if another task is the cause. */
    private void stopTask(TaskRunner task) {
        if (!isStopping && !task.isEnding()) {
            Optional<TaskRunner> failed = tasks.values().stream()
                    .filter(other -> other.history().hasFailed())
                    .findFirst();
            if (failed.isPresent()) {
                task.history()
                        .add(
                                "Sibling Task Failed",
                                "Task's sibling \"" + failed.get().name() + "\" failed",
                                Map.of("failed_sibling", failed.get().name()));
                task.changed();
            } else if (isLeaderDead()) {
                task.record("Leader Task Dead", "Leader Task in Group dead");
            } else {
                task.record("Main Tasks Dead", "Main tasks in the group died");
            }
        }
        task.stop();
    }

    private void watchHealth() {
        parts.loop().cancel(healthTimer);
        healthTimer = null;
        if (isStopping || !isChecked) {
            return;
        }
        boolean tasksRun = all(task -> switch (task.life().phase()) {
            case MAIN -> task.isRunning();
            case PRESTART, POSTSTART -> task.life().sidecar() ? task.isRunning() : task.isDead();
            case POSTSTOP -> true;
        });
        String ofServices = services.problem();
        String ofChecks = checks.problem();
        boolean isUndecided = health.health() == Health.UNKNOWN;
        long againMs = health.observe(
                tasksRun && ofServices.isEmpty(),
                ofChecks.isEmpty(),
                hasFailed(),
                parts.loop().nowMs());
        if (againMs >= 0) {
            healthTimer = parts.loop().after(againMs, this::advance);
        } else if (isUndecided && health.health() == Health.UNHEALTHY && tasksRun) {
            recordUnhealthy(ofServices.isEmpty() && health.needsChecks() ? ofChecks : ofServices);
        }
    }

    /** The events of a task that does not run have the reason already. */
    private void recordUnhealthy(String problem) {
        if (allocation.deploymentId() != 0 && !problem.isEmpty()) {
            groupTasks.scope("").history().add(TaskStateKeys.UNHEALTHY_EVENT, problem);
        }
    }

    private ClientStatus status() {
        if (isDead()) {
            // A server that knows no outcomes takes complete work that it still wants for a success.
            boolean isUndone = interruption != null
                    && interruption != Interruption.REQUESTED
                    && allocation.job().type().runsToCompletion();
            return hasFailed() || isUndone ? ClientStatus.FAILED : ClientStatus.COMPLETE;
        }
        boolean hasBegun =
                all(task -> task.life().phase() != Phase.MAIN || task.history().hasStarted());
        return hasBegun ? ClientStatus.RUNNING : ClientStatus.PENDING;
    }

    /** What a later client must know. */
    AllocationProgress progress() {
        SortedMap<String, TaskProgress> all = new TreeMap<>();
        tasks.forEach((name, task) -> all.put(name, task.progress()));
        return new AllocationProgress(
                isStopping,
                description,
                health.health(),
                allocation.deploymentId(),
                all,
                confirmation.bootId(),
                allocation.isCanary(),
                services.progress(),
                hasNomadAddresses,
                interruption,
                startedMs == NOT_STARTED ? 0 : latestStartMs() - startedMs);
    }

    List<CheckResult> checks() {
        return checks.results();
    }

    /** What servers should know. */
    AllocationUpdate report() {
        SortedMap<String, TaskState> states = new TreeMap<>();
        tasks.forEach((name, task) -> states.put(name, task.history().state()));
        return new AllocationUpdate(
                allocation.id(),
                status(),
                allocation.deploymentId(),
                health.health(),
                description,
                states,
                checks.results(),
                services.registrations(),
                network.status(() -> groupTasks.ownAddress("", false)),
                ending());
    }

    /** Whether it has ended before its work was done, because the servers no longer wanted it. */
    boolean hasEndedOnRequest() {
        return interruption == Interruption.REQUESTED && isDead();
    }

    private @Nullable Outcome ending() {
        if (interruption == null || !isDead()) {
            return null;
        }
        return interruption == Interruption.TIME_LIMIT ? Outcome.TIMED_OUT : Outcome.STOPPED;
    }
}
