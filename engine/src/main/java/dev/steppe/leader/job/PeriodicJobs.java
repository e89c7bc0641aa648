package dev.steppe.leader.job;

import dev.steppe.command.Command;
import dev.steppe.fsm.Admission;
import dev.steppe.fsm.Namespaces;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.state.StateView;
import java.util.Collections;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;

/** Runs the {@link PeriodicDispatcher} by the wall clock, and logs skipped jobs. Owned by the leader agent. */
public final class PeriodicJobs {
    private static final System.Logger LOG = System.getLogger("dev.steppe");

    private final PeriodicDispatcher dispatcher = new PeriodicDispatcher();
    private final EpochClock wallClock;
    private volatile SortedMap<JobKey, String> skipped = Collections.emptySortedMap();

    /** Reads the time from {@code wallClock}. */
    public PeriodicJobs(EpochClock wallClock) {
        this.wallClock = wallClock;
    }

    public void start(StateView view) {
        dispatcher.start(view);
        logSkipped();
    }

    public void stop() {
        dispatcher.stop();
        logSkipped();
    }

    public void published(StateView view) {
        dispatcher.published(view);
        logSkipped();
    }

    public void doWork(Consumer<Command> proposals) {
        dispatcher.onTime(wallClock.time(), proposals);
        logSkipped();
    }

    /** Nobody waits for the outcome of a launch, so only the log can say why apply will refuse it. */
    public static void logIfRefused(StateView view, JobKey key) {
        JobVersion parent = Namespaces.areDeclared(view) ? view.job(key) : null;
        Refusal refusal = parent == null ? null : Admission.checkNamespace(view, parent.spec());
        if (refusal != null) {
            logRefusal(key, refusal);
        }
    }

    public static void logRefusal(JobKey key, Refusal refusal) {
        LOG.log(System.Logger.Level.WARNING, "periodic job " + key + " is not launched: " + refusal.message());
    }

    /** Logs each skipped job once. */
    private void logSkipped() {
        SortedMap<JobKey, String> before = skipped;
        SortedMap<JobKey, String> now = dispatcher.skipped();
        if (now.equals(before)) {
            return;
        }
        skipped = now;
        now.forEach((key, reason) -> {
            if (!reason.equals(before.get(key))) {
                LOG.log(System.Logger.Level.WARNING, "periodic job " + key + ": " + reason);
            }
        });
    }

    /** Skipped jobs, each with the reason; empty while this server does not lead. Any thread. */
    public SortedMap<JobKey, String> skipped() {
        return skipped;
    }
}
