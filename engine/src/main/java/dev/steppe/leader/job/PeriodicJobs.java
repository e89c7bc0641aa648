package dev.steppe.leader.job;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.SkippedLaunch;
import dev.steppe.keyvalue.SkippedLaunch.Cause;
import dev.steppe.leader.job.PeriodicDispatcher.Due;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.state.StateView;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link PeriodicDispatcher} by the wall clock, and stores a {@link SkippedLaunch} for each launch that does
 * not take place. Owned by the leader agent.
 */
public final class PeriodicJobs {
    private static final System.Logger LOG = System.getLogger("dev.steppe");
    /** The most rows in one command, which must fit into the smallest entry. */
    private static final int WRITES_MAX_COUNT = 16;

    private final PeriodicDispatcher dispatcher = new PeriodicDispatcher();
    private final EpochClock wallClock;
    private final ArrayDeque<Due> launches = new ArrayDeque<>();
    private final Consumer<Due> dueLaunches = launches::add;
    /** The writes of reasons that are not proposed yet. */
    private final TreeMap<JobKey, Write> unstored = new TreeMap<>();

    private volatile SortedMap<JobKey, String> skipped = Collections.emptySortedMap();
    private @Nullable StateView view;
    private boolean isStoring;

    /** The way into the log. */
    public interface Proposer {
        /** Why the leader does not propose the launch; null if it does. */
        @Nullable
        Refusal refusal(Command.LaunchPeriodic launch, StateView view);

        /**
         * Proposes a command. {@code onEnd} gets null if the command may not have been applied, and is not called once
         * the leadership ends.
         */
        void propose(Command command, Consumer<@Nullable CommandOutcome> onEnd);
    }

    /** Reads the time from {@code wallClock}. */
    public PeriodicJobs(EpochClock wallClock) {
        this.wallClock = wallClock;
    }

    public void start(StateView newView) {
        view = newView;
        dispatcher.start(newView);
        for (JobKey key : SkippedLaunch.TABLE.keys(newView)) {
            JobVersion job = newView.job(key);
            SkippedLaunch skip = job == null ? null : SkippedLaunch.of(newView, job);
            // The JDK of this server may have the time zone that an earlier leader lacked.
            if (skip != null
                    && skip.cause() == Cause.UNREADABLE
                    && !dispatcher.skipped().containsKey(key)) {
                unstored.put(key, SkippedLaunch.TABLE.delete(key, Command.ANY_INDEX));
            }
        }
        noteUnreadable(newView);
    }

    public void stop() {
        view = null;
        dispatcher.stop();
        skipped = dispatcher.skipped();
        unstored.clear();
        isStoring = false;
    }

    public void published(StateView newView) {
        view = newView;
        dispatcher.published(newView);
        if (newView.journal().hasPeriodicJobs() || !skipped.equals(dispatcher.skipped())) {
            noteUnreadable(newView);
        }
    }

    private void noteUnreadable(StateView current) {
        skipped = dispatcher.skipped();
        skipped.forEach((key, reason) -> {
            JobVersion job = current.job(key);
            if (job != null) {
                SkippedLaunch skip =
                        new SkippedLaunch(Cause.UNREADABLE, job.indexes().jobModifyIndex(), 0, 0, reason);
                if (!skip.equals(SkippedLaunch.of(current, job))) {
                    note(key, skip);
                }
            }
        });
    }

    /** Launches what is due, and stores the reasons of what was skipped. */
    public void doWork(Proposer proposer) {
        StateView current = view;
        if (current == null) {
            return;
        }
        dispatcher.onTime(wallClock.time(), dueLaunches);
        for (Due due = launches.poll(); due != null; due = launches.poll()) {
            launch(due, current, proposer);
        }
        if (!isStoring && !unstored.isEmpty() && current.follows(ApplyRule.KEEPS_KEY_VALUES)) {
            store(proposer);
        }
    }

    private void launch(Due due, StateView current, Proposer proposer) {
        Refusal refusal = proposer.refusal(due.command(), current);
        if (refusal != null) {
            noteUnlaunched(due, Cause.REFUSED, refusal.message());
        } else {
            proposer.propose(due.command(), outcome -> launched(due, outcome));
        }
    }

    private void launched(Due due, @Nullable CommandOutcome outcome) {
        long launchMs = due.command().launchTimeMs();
        if (outcome == null) {
            noteUnlaunched(due, Cause.MISSED, "the log did not take it; check the disks and the health of the servers");
        } else if (outcome instanceof CommandOutcome.Refused refused) {
            noteUnlaunched(due, Cause.REFUSED, refused.sentence());
        } else if (outcome instanceof CommandOutcome.Done done
                && done.effect().subject().createIndex() == 0) {
            // The outcome names the child if that existed before.
            note(due, Cause.OVERLAP, launchMs, launchMs, "an earlier launch was unfinished, and it prohibits overlap");
        } else if (due.firstMissedMs() > 0) {
            note(
                    due,
                    Cause.MISSED,
                    due.firstMissedMs(),
                    launchMs,
                    "the region had no working leader, or its clock jumped"
                            + " ahead; of the launches up to " + secondOf(due.wallMs()) + ", only that of "
                            + secondOf(launchMs) + " was made up");
        }
    }

    private static Instant secondOf(long timeMs) {
        return Instant.ofEpochSecond(timeMs / 1_000);
    }

    private void noteUnlaunched(Due due, Cause cause, String reason) {
        JobKey key = due.command().parent();
        JobVersion job = view == null ? null : view.job(key);
        if (view != null && job != null && !job.stopped()) {
            String later = due.firstMissedMs() == 0
                    ? ""
                    : "; the later launches up to " + secondOf(due.wallMs()) + " were missed";
            note(due, cause, due.command().launchTimeMs(), view.lastLaunchMs(key), reason + later);
        }
    }

    private void note(Due due, Cause cause, long launchMs, long lastLaunchMs, String reason) {
        note(due.command().parent(), new SkippedLaunch(cause, due.jobModifyIndex(), launchMs, lastLaunchMs, reason));
    }

    private void note(JobKey key, SkippedLaunch skip) {
        System.Logger.Level level =
                skip.cause() == Cause.OVERLAP ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING;
        LOG.log(level, "periodic job " + key + ": " + skip.message());
        Write write = SkippedLaunch.TABLE.put(key, skip, Command.ANY_INDEX);
        if (KeyValue.refusal(write.key()).isEmpty()) { // An invalid key would fail the other rows of the command.
            unstored.put(key, write);
        }
    }

    private void store(Proposer proposer) {
        Map<JobKey, Write> writes = new TreeMap<>();
        while (!unstored.isEmpty() && writes.size() < WRITES_MAX_COUNT) {
            Map.Entry<JobKey, Write> next = unstored.pollFirstEntry();
            writes.put(next.getKey(), next.getValue());
        }
        isStoring = true;
        proposer.propose(new Command.WriteKeyValues(List.copyOf(writes.values())), outcome -> {
            isStoring = false;
            if (outcome == null) {
                writes.forEach(unstored::putIfAbsent);
            }
        });
    }

    /** Jobs whose timetable is unreadable, each with the reason; empty while this server does not lead. Any thread. */
    public SortedMap<JobKey, String> skipped() {
        return skipped;
    }
}
