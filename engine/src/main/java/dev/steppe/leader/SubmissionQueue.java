package dev.steppe.leader;

import dev.steppe.apply.ApplyTx;
import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.JobsRegistered;
import dev.steppe.command.Submission;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.JobKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Jobs that are about to be proposed: submitted jobs, with or without their sources, and dispatched jobs. While several
 * entries with jobs are in flight, new jobs wait and share the next entry: many jobs then cost few entries, and a
 * single job is not delayed. Owned by the leader agent.
 *
 * <p>An unnamed dispatch needs its own entry, after which its child is named; the HTTP API therefore generates a name.
 *
 * <p>Stops of jobs share entries of their own, one at a time, and do not split those of submissions. A stop never
 * overtakes an earlier request. A submission overtakes waiting stops unless it may depend on their effect: it is for
 * one of their jobs, has dependencies, or is a dispatch.
 */
final class SubmissionQueue {
    /** The most jobs in one entry. */
    private static final int JOBS_MAX = 256;
    /**
     * Jobs wait once this many entries are in flight. With fewer, clients with few open requests would wait for each
     * other. Neither a single entry nor a pause of 5 ms between entries saves processor time under load.
     */
    private static final int ENTRIES_MAX = 4;

    private final Proposals proposals;
    private final int bytesMax;
    private final Set<JobKey> keys = new HashSet<>(); // look-up only, never iterated
    private List<Waiting> waiting = new ArrayList<>();
    private long waitingBytes;
    /** The dependencies of the waiting jobs. Each takes a few bytes in the entry, but two rows in the state. */
    private int dependencyCount;

    private int openCount;

    private final Set<JobKey> stopKeys = new HashSet<>(); // look-up only, never iterated
    private List<Waiting> stops = new ArrayList<>();
    private long stopsBytes;
    private int openStopsCount;

    /** {@code item} is a {@link Submission}, a {@link ChildRequest} or a stop. */
    private record Waiting(long requestId, Record item, Consumer<Answer> onResponse) {
        boolean isDispatch() {
            return item instanceof ChildRequest;
        }
    }

    /** {@code bytesMax}: longest command with several jobs. */
    SubmissionQueue(Proposals proposals, int bytesMax) {
        this.proposals = proposals;
        this.bytesMax = bytesMax;
    }

    /** Queues a job that was validated, and whose command takes {@code lengthBytes} without the source. */
    void submit(long requestId, Submission job, int lengthBytes, Consumer<Answer> onResponse) {
        if (!stops.isEmpty()) {
            if (stopKeys.contains(job.job().key())
                    || !Dependency.allOf(job.job()).isEmpty()) {
                flush();
            } else {
                proposeDueStops();
            }
        }
        add(
                new Waiting(requestId, job, onResponse),
                job.job().key(),
                lengthBytes + job.source().lengthBytes());
        dependencyCount += Dependency.allOf(job.job()).size();
    }

    /** Queues a dispatch that was validated, and that names its child. */
    void dispatch(long requestId, ChildRequest dispatch, int lengthBytes, Consumer<Answer> onResponse) {
        JobKey child = Objects.requireNonNull(dispatch.namedChild());
        if (!stops.isEmpty()) {
            flush();
        }
        add(new Waiting(requestId, dispatch, onResponse), child, lengthBytes);
    }

    /** Queues a stop that was validated. */
    void stop(long requestId, Command.StopJob stop, int lengthBytes, Consumer<Answer> onResponse) {
        if (stops.size() == JOBS_MAX || stopsBytes + lengthBytes > bytesMax || stopKeys.contains(stop.job())) {
            flush();
        }
        stopKeys.add(stop.job());
        stops.add(new Waiting(requestId, stop, onResponse));
        stopsBytes += lengthBytes;
    }

    private void add(Waiting next, JobKey key, int lengthBytes) {
        boolean fits = waiting.size() < JOBS_MAX
                && dependencyCount < ApplyTx.STEPS_MAX
                && waitingBytes + lengthBytes <= bytesMax;
        boolean isOfSameKind = waiting.isEmpty() || waiting.get(0).isDispatch() == next.isDispatch();
        if (!fits || !isOfSameKind || !keys.add(key)) {
            flushJobs();
            keys.add(key);
        }
        waiting.add(next);
        waitingBytes += lengthBytes;
    }

    /** Proposes the waiting jobs and stops, unless enough entries are in flight; returns the number of jobs. */
    int doWork() {
        int count = openCount >= ENTRIES_MAX ? 0 : waiting.size();
        if (count > 0) {
            flushJobs();
        }
        return count + proposeDueStops();
    }

    private int proposeDueStops() {
        int count = openStopsCount == 0 && waiting.isEmpty() ? stops.size() : 0;
        if (count > 0) {
            flushStops();
        }
        return count;
    }

    /** Proposes all waiting jobs and stops now, so that the next command follows them. */
    void flush() {
        flushJobs();
        flushStops();
    }

    private void flushStops() {
        if (stops.isEmpty()) {
            return;
        }
        List<Waiting> batch = stops;
        stops = new ArrayList<>();
        stopsBytes = 0;
        stopKeys.clear();
        openStopsCount++;
        List<JobKey> jobs = new ArrayList<>(batch.size());
        for (Waiting next : batch) {
            jobs.add(((Command.StopJob) next.item()).job());
        }
        proposals.propose(
                jobs.size() == 1 ? (Command) batch.get(0).item() : new Command.StopJobs(jobs), new BatchHandler(batch));
    }

    private void flushJobs() {
        if (waiting.isEmpty()) {
            return;
        }
        List<Waiting> batch = waiting;
        waiting = new ArrayList<>();
        waitingBytes = 0;
        dependencyCount = 0;
        keys.clear();
        openCount++;
        proposals.propose(commandOf(batch), new BatchHandler(batch));
    }

    private static Command commandOf(List<Waiting> batch) {
        if (batch.get(0).isDispatch()) {
            return new Command.Dispatch(itemsOf(batch, ChildRequest.class));
        }
        List<Submission> jobs = itemsOf(batch, Submission.class);
        return new Command.Submit(jobs, jobs.size() > 1 || !jobs.get(0).fields().isEmpty());
    }

    private static <T> List<T> itemsOf(List<Waiting> batch, Class<T> type) {
        List<T> items = new ArrayList<>(batch.size());
        for (Waiting next : batch) {
            items.add(type.cast(next.item()));
        }
        return items;
    }

    /** Responds to the requests whose jobs shared an entry. */
    private final class BatchHandler implements Proposals.OutcomeHandler {
        private final List<Waiting> batch;

        private BatchHandler(List<Waiting> batch) {
            this.batch = batch;
        }

        private void onClosed() {
            if (batch.get(0).item() instanceof Command.StopJob) {
                openStopsCount--;
            } else {
                openCount--;
            }
        }

        @Override
        public void applied(CommandOutcome outcome) {
            onClosed();
            for (int i = 0; i < batch.size(); i++) {
                Waiting waiter = batch.get(i);
                CommandOutcome own =
                        outcome instanceof JobsRegistered all ? all.jobs().get(i) : outcome;
                Responses.respond(waiter.requestId(), own, waiter.onResponse());
            }
        }

        @Override
        public void lost(Proposals.Loss loss, String reason) {
            onClosed();
            batch.forEach(waiter -> waiter.onResponse().accept(Responses.lost(waiter.requestId(), loss, reason)));
        }
    }
}
