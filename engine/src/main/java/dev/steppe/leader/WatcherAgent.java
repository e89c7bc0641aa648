package dev.steppe.leader;

import dev.steppe.raft.api.RaftServer;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutIntent;
import dev.steppe.region.spi.RolloutWatcher;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs the rollout watcher plugin on an agent of its own, so that a slow plugin delays nothing else. A plugin that
 * throws is called no more, and {@link #failure()} reports it; the next {@link WatcherMessage.Start} creates a new one.
 */
final class WatcherAgent implements WakeableAgent {
    private static final int DRAIN_MAX = 64;

    /**
     * A failure of the plugin.
     *
     * @param count the number of the failure, from 1; 0 = none yet
     * @param message why the plugin was stopped
     */
    record Failure(int count, String message) {}

    private final Supplier<RolloutWatcher> factory;
    private final boolean takesCommands;
    private final RaftServer<?> raft;
    private final WakeupSignal signal = new WakeupSignal();
    private final Mailbox<WatcherMessage> inbox = new Mailbox<>(16_384, signal);
    private final Consumer<WatcherMessage> delivery = this::deliver;
    private final Predicate<RolloutIntent> intents;
    private List<String> regions;
    private RolloutWatcher watcher;
    private boolean started;
    private boolean isFailed;
    private long deadlineMs;
    private volatile Failure failure = new Failure(0, "");

    /**
     * Creates an agent whose watcher is not started yet.
     *
     * @param regions all federated regions
     * @param intents passes an intent to the leader agent; false if its mailbox is full. Called on this agent
     */
    WatcherAgent(
            AgentWiring.Plugin plugin, List<String> regions, RaftServer<?> raft, Predicate<RolloutIntent> intents) {
        watcher = plugin.first();
        factory = plugin.replacement();
        takesCommands = plugin.spiVersion() > 0;
        this.regions = List.copyOf(regions);
        this.raft = raft;
        this.intents = intents;
    }

    @Override
    public WakeupSignal wakeupSignal() {
        return signal;
    }

    @Override
    public boolean isDormant() {
        return true;
    }

    @Override
    public long untilDueNs() {
        // Log time counts whole milliseconds, and stands still when the leadership has ended.
        return TimeUnit.MILLISECONDS.toNanos(Math.max(1, deadlineMs - raft.entryTimeMs()));
    }

    @Override
    public String roleName() {
        return "watcher";
    }

    /** The last failure of the plugin. Any thread. */
    Failure failure() {
        return failure;
    }

    /** Whether operators can steer a rollout in all regions at once. Any thread. */
    boolean takesCommands() {
        return takesCommands;
    }

    /** Whether the mailbox has room for many more messages. Any thread. */
    boolean hasRoom() {
        return inbox.waitingCount() < inbox.capacityCount() / 4;
    }

    /** Queues a message; false if the mailbox is full. Any thread. */
    boolean post(WatcherMessage message) {
        return inbox.offer(message);
    }

    void onStart(WatcherMessage.Start start) {
        if (isFailed) {
            RolloutWatcher next = factory.get();
            isFailed = false;
            watcher = next;
        } else if (started) {
            watcher.onStop();
        }
        started = true;
        watcher.onRegions(regions);
        watcher.onStart(start.region(), start.term(), raft.entryTimeMs(), intents::test);
    }

    void onRegions(List<String> names) {
        boolean hasChanged = !names.equals(regions);
        regions = List.copyOf(names);
        if (hasChanged && started && !isFailed) {
            watcher.onRegions(regions);
        }
    }

    void onStop() {
        started = false;
        if (!isFailed) {
            watcher.onStop();
        }
    }

    void onEvent(RolloutEvent event) {
        if (started && !isFailed) {
            watcher.onEvent(event, raft.entryTimeMs(), intents::test);
        }
    }

    void onSubmitted(WatcherMessage.Submitted submitted) {
        if (started && !isFailed) {
            watcher.onSubmitted(submitted.event(), submitted.options(), raft.entryTimeMs(), intents::test);
        }
    }

    private void deliver(WatcherMessage message) {
        message.deliver(this);
    }

    @Override
    public int doWork() {
        try {
            int workCount = inbox.drain(delivery, DRAIN_MAX);
            deadlineMs = started && !isFailed ? watcher.nextDeadlineMs() : Long.MAX_VALUE;
            if (deadlineMs != Long.MAX_VALUE && raft.entryTimeMs() >= deadlineMs) {
                watcher.onTime(raft.entryTimeMs(), intents::test);
                workCount++;
            }
            return workCount;
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            fail("the rollout watcher stopped: " + e);
            return 1;
        }
    }

    /** Closes a failed watcher, and only logs an exception: the first failure has reported the cause. */
    private void closeQuietly() {
        try {
            watcher.close();
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            // The watcher is dropped anyway.
            System.getLogger("dev.steppe")
                    .log(System.Logger.Level.DEBUG, "a failed rollout watcher could not be closed", e);
        }
    }

    private void fail(String message) {
        isFailed = true;
        failure = new Failure(failure.count() + 1, message);
        closeQuietly();
    }

    @Override
    public void onClose() {
        if (!isFailed) {
            try {
                watcher.close();
            } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
                failure = new Failure(failure.count() + 1, "the rollout watcher could not be closed: " + e);
            }
        }
    }
}
