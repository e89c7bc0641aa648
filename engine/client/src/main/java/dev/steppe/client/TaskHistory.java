package dev.steppe.client;

import dev.steppe.client.TaskState.Phase;
import dev.steppe.client.disk.DiskUsage;
import dev.steppe.client.driver.TaskExit;
import dev.steppe.jobspec.Times;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.EpochClock;

/** What is reported about a task: its state, its times and its latest events. Owned by the client's thread. */
final class TaskHistory {
    private static final int EVENTS_MAX = 10;
    private static final String RECEIVED = "Received";
    private static final String STARTED = "Started";
    private static final String RESTART_SIGNALLED = "Restart Signaled";

    private static final String ASKS_TO_END = "asks_to_end";
    private static final String FULL_DISK = "the disk of the node is full";
    private static final Map<String, String> FAILS_TASK = Map.of("fails_task", "true");

    private final EpochClock clock;
    private final BooleanSupplier isDiskFull;
    private final List<TaskEvent> events;
    private Phase phase;
    private boolean hasFailed;
    private boolean isAskedToEnd;
    private int restartCount;
    private long lastRestartMs;
    private long startedAtMs;
    private long finishedAtMs;
    private String failure = "";

    TaskHistory(ClientParts parts, TaskState start) {
        clock = parts.config().epochClock();
        isDiskFull = () ->
                parts.machine().onHost(() -> DiskUsage.isFull(parts.config().directory()), false);
        events = new ArrayList<>(start.events());
        phase = start.phase();
        hasFailed = start.failed();
        restartCount = start.restarts();
        lastRestartMs = start.lastRestartMs();
        startedAtMs = start.startedAtMs();
        finishedAtMs = start.finishedAtMs();
        for (TaskEvent event : events) {
            isAskedToEnd = event.details().containsKey(ASKS_TO_END)
                    || (isAskedToEnd && !event.type().equals(STARTED));
        }
    }

    /** A task that has just arrived. */
    static TaskState received(long nowMs) {
        TaskEvent received = new TaskEvent(RECEIVED, nowMs, "Task received by client", new TreeMap<>());
        return new TaskState(Phase.PENDING, false, 0, 0, 0, 0, List.of(received));
    }

    TaskState state() {
        return new TaskState(phase, hasFailed, restartCount, lastRestartMs, startedAtMs, finishedAtMs, events);
    }

    Phase phase() {
        return phase;
    }

    boolean hasFailed() {
        return hasFailed;
    }

    /** Whether it has ever run. */
    boolean hasStarted() {
        return startedAtMs != 0;
    }

    void add(String type, String message) {
        add(type, message, Map.of());
    }

    void add(String type, String message, Map<String, String> details) {
        events.add(new TaskEvent(type, clock.time(), message, new TreeMap<>(details)));
        if (events.size() > EVENTS_MAX) {
            events.remove(0);
        }
    }

    /** A start has failed. Programs seldom say so when a full disk is the cause. */
    void failed(String type, String message) {
        add(type, isDiskFull.getAsBoolean() ? message + "; " + FULL_DISK : message);
    }

    /** The task fails for good, for this reason. */
    void addFatal(String type, String message) {
        failure = message;
        add(type, message, FAILS_TASK);
    }

    /** No attempt follows the failure that the latest event describes. */
    void giveUp(String reason) {
        failure = events.get(events.size() - 1).message();
        add("Not Restarting", reason, FAILS_TASK);
    }

    /** Why it has failed for good, for people; empty if it has not, or did under an earlier client. */
    String failure() {
        return hasFailed ? failure : "";
    }

    /** Whether anything has happened to the task itself since it arrived. */
    boolean hasBegun() {
        return events.stream()
                .anyMatch(
                        event -> !event.type().equals(RECEIVED) && !event.type().equals(DiskHandover.EVENT));
    }

    void started() {
        phase = Phase.RUNNING;
        startedAtMs = clock.time();
        finishedAtMs = 0;
        isAskedToEnd = false;
        add(STARTED, "Task started by client");
    }

    void signalled(String message, boolean asksToEnd) {
        isAskedToEnd |= asksToEnd;
        add("Signaling", message, asksToEnd ? Map.of(ASKS_TO_END, "true") : Map.of());
    }

    /** Whether the latest run was sent a signal that asks it to end. */
    boolean isAskedToEnd() {
        return isAskedToEnd;
    }

    void restartSignalled(String message) {
        add(RESTART_SIGNALLED, message);
    }

    /** Whether the current run was to be restarted, so that a later client does not take its end for a failure. */
    boolean isRestartDue() {
        List<String> types = events.stream().map(TaskEvent::type).toList();
        return phase == Phase.RUNNING && types.lastIndexOf(RESTART_SIGNALLED) > types.lastIndexOf(STARTED);
    }

    void terminated(TaskExit exit) {
        String signal = exit.signal() == 0 ? "" : ", Signal: " + exit.signal();
        String reason = exit.reason().isEmpty() ? "" : ", Exit Message: \"" + exit.reason() + "\"";
        String memory = exit.oomKilled() ? ", it had used up its memory" : "";
        String disk = !exit.isSuccess() && isDiskFull.getAsBoolean() ? ", " + FULL_DISK : "";
        Map<String, String> details = new TreeMap<>();
        details.put("exit_code", Integer.toString(exit.exitCode()));
        details.put("signal", Integer.toString(exit.signal()));
        details.put("oom_killed", Boolean.toString(exit.oomKilled()));
        if (!exit.reason().isEmpty()) {
            details.put("exit_message", exit.reason());
        }
        add("Terminated", "Exit Code: " + exit.exitCode() + signal + reason + memory + disk, details);
    }

    /** It will be started again. */
    void restarting(long delayMs) {
        phase = Phase.PENDING;
        restartCount++;
        lastRestartMs = clock.time();
        add(
                "Restarting",
                "Task restarting in " + (delayMs + 999) / 1_000 + "s",
                Map.of("start_delay", Long.toString(delayMs * Times.NANOS_PER_MILLI)));
    }

    void died(boolean isFailure) {
        phase = Phase.DEAD;
        hasFailed = isFailure;
        finishedAtMs = clock.time();
    }
}
