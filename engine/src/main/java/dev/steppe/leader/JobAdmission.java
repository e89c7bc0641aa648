package dev.steppe.leader;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.Submission;
import dev.steppe.fsm.JobPolicy;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link JobPolicy} to each command at the moment when it is next for the log, wherever it comes from.
 * Owned by the leader agent.
 *
 * <p>The policy reads the committed view, which lacks the entries in flight. So a command waits while one of those
 * changes what the policy reads for it, and the commands behind it wait too, which keeps their order. If a client
 * submits a parameterized job and dispatches it without waiting, the dispatch is decided one commit later. A plain
 * submission reads no job, and waits only for a change of settings.
 *
 * <p>A command that needs a {@link JobSearch} also waits while that reads a portion in each duty cycle. So no job is
 * admitted between the view of the search and the command's entry.
 *
 * <p>A refused job never reaches the log. Its refusal is delivered with the commit of the rest of its batch, or of an
 * empty entry: a deposed leader must not refuse by its stale view.
 */
final class JobAdmission {
    private static final Command EMPTY = new Command.CreateEvaluations(List.of());

    private final JobPolicy policy = new JobPolicy();
    private final JobsInFlight inFlight = new JobsInFlight();
    private final Supplier<StateView> views;
    private final BooleanSupplier isLeading;
    private @Nullable JobSearch search;
    private int readsLeft = JobSearch.READS_MAX;

    /** What goes to the log in place of a command, and who gets its outcome. */
    record Admitted(Command command, Proposals.OutcomeHandler handler) {}

    /**
     * Creates the admission of one leader agent.
     *
     * @param isLeading whether this server leads, and {@code views} has all entries of earlier terms
     */
    JobAdmission(Supplier<StateView> views, BooleanSupplier isLeading) {
        this.views = views;
        this.isLeading = isLeading;
    }

    JobsInFlight inFlight() {
        return inFlight;
    }

    /** Whether the leader decides on the command if the region has {@code level} or that of the view. */
    boolean decides(Command command, int level) {
        return (JobPolicy.concerns(command) || JobSearch.deletes(command))
                && ApplyRule.LEADERS_DECIDE.holdsAt(Math.max(level, views.get().level()));
    }

    /** Begins a duty cycle, in which searches may read again; returns whether one is open. */
    boolean beginCycle() {
        readsLeft = JobSearch.READS_MAX;
        return search != null;
    }

    /** Drops the open search. Its command may no longer be next for the log, so its view may become stale. */
    void dropSearch() {
        search = null;
    }

    /** Whether the view is fit for a decision. */
    boolean isLeading() {
        return isLeading.getAsBoolean();
    }

    /** Decides on a command that {@link #decides} accepts; null if it has to wait. */
    @Nullable
    Admitted admit(Command command, Proposals.OutcomeHandler handler) {
        if (inFlight.changesSettings()) {
            return null;
        }
        StateView view = views.get();
        if (!view.follows(ApplyRule.LEADERS_DECIDE)) {
            return new Admitted(command, handler); // The log has declined to raise the level, so apply still decides.
        } else if (command instanceof Command.Submit submit) {
            return admit(submit, handler, view);
        } else if (command instanceof Command.Dispatch dispatch) {
            return admit(dispatch, handler, view);
        }
        Refusal refusal = policy.check(command, view);
        if (readsChangingJob(command, refusal != null, view)) {
            return null;
        }
        return refusal == null ? searched(command, handler, view) : new Admitted(EMPTY, new Whole(refusal, handler));
    }

    private @Nullable Admitted searched(Command command, Proposals.OutcomeHandler handler, StateView view) {
        JobSearch open = search != null && search.isFor(command) ? search : JobSearch.of(command, view);
        if (open == null) {
            return new Admitted(command, handler);
        } else if (command instanceof Command.LaunchPeriodic launch
                ? inFlight.launches(launch.parent())
                : inFlight.changesAnyJob()) {
            return null;
        }
        readsLeft -= open.advance(readsLeft);
        search = open.isOver() ? null : open;
        if (!open.isOver()) {
            return null;
        }
        Refusal refusal = open.refusal();
        return refusal == null
                ? new Admitted(open.decided(), handler)
                : new Admitted(EMPTY, new Whole(refusal, handler));
    }

    /**
     * Whether an entry in flight changes a job that the decision reads. A refusal may name a fault of the stored job
     * instead, so a refusal depends on that job even if an admission does not.
     */
    private boolean readsChangingJob(Command command, boolean isRefused, StateView view) {
        return switch (command) {
            case Command.WithKeyValues combined -> readsChangingJob(combined.command(), isRefused, view);
            case Command.ScaleGroup scaling -> inFlight.changes(scaling.job(), view);
            case Command.RevertJob revert -> inFlight.changes(revert.job(), view);
            case Command.LaunchPeriodic launch ->
                inFlight.changes(launch.parent(), view) || isChildChanging(launch.child(), isRefused, view);
            case null, default ->
                isRefused && JobsInFlight.jobsOf(command).stream().anyMatch(job -> inFlight.changes(job, view));
        };
    }

    /**
     * Whether an entry in flight changes a child that the decision depends on. An existing child is not started again,
     * so the policy admits its request unchecked.
     */
    private boolean isChildChanging(@Nullable JobKey child, boolean isRefused, StateView view) {
        return child != null && (isRefused || view.job(child) != null) && inFlight.changes(child, view);
    }

    private @Nullable Admitted admit(Command.Submit command, Proposals.OutcomeHandler handler, StateView view) {
        List<Submission> items = command.items();
        Part part = null;
        for (int i = 0; i < items.size(); i++) {
            Submission item = items.get(i);
            Refusal refusal = policy.checkValidated(item, view);
            if ((refusal != null || !item.preservation().isEmpty())
                    && inFlight.changes(item.job().key(), view)) {
                return null;
            } else if (refusal != null && !command.isBatch()) {
                return new Admitted(EMPTY, new Whole(refusal, handler));
            } else if (refusal != null) {
                part = part == null ? new Part(items.size(), handler) : part;
                part.refusals[i] = refusal;
            }
        }
        return part == null ? new Admitted(command, handler) : new Admitted(new Command.Submit(part.rest(items)), part);
    }

    private @Nullable Admitted admit(Command.Dispatch command, Proposals.OutcomeHandler handler, StateView view) {
        List<ChildRequest> items = command.items();
        Part part = null;
        for (int i = 0; i < items.size(); i++) {
            ChildRequest item = items.get(i);
            if ((i == 0 || !item.parent().equals(items.get(i - 1).parent())) && inFlight.changes(item.parent(), view)) {
                return null;
            } else if (policy.admitsAsNew(item, view)) {
                continue;
            }
            Refusal refusal = policy.check(item, view);
            if (isChildChanging(item.namedChild(), refusal != null, view)) {
                return null;
            } else if (refusal != null && !command.isBatch()) {
                return new Admitted(EMPTY, new Whole(refusal, handler));
            } else if (refusal != null) {
                part = part == null ? new Part(items.size(), handler) : part;
                part.refusals[i] = refusal;
            }
        }
        return part == null
                ? new Admitted(command, handler)
                : new Admitted(new Command.Dispatch(part.rest(items)), part);
    }

    /** Delivers the refusal of a whole command once the empty entry in its place is applied. */
    private record Whole(Refusal refusal, Proposals.OutcomeHandler handler) implements Proposals.OutcomeHandler {
        @Override
        public void applied(CommandOutcome outcome) {
            handler.applied(
                    outcome instanceof CommandOutcome.Done done
                            ? new CommandOutcome.Refused(done.index(), refusal)
                            : outcome);
        }

        @Override
        public void lost(Proposals.Loss loss, String reason) {
            handler.lost(loss, reason);
        }
    }

    /** Puts the refusals of a batch back among the outcomes of its other items. */
    private static final class Part implements Proposals.OutcomeHandler {
        private final @Nullable Refusal[] refusals;
        private final Proposals.OutcomeHandler handler;

        private Part(int itemCount, Proposals.OutcomeHandler handler) {
            refusals = new Refusal[itemCount];
            this.handler = handler;
        }

        private <T> List<T> rest(List<T> items) {
            List<T> admitted = new ArrayList<>();
            for (int i = 0; i < refusals.length; i++) {
                if (refusals[i] == null) {
                    admitted.add(items.get(i));
                }
            }
            return admitted;
        }

        @Override
        public void applied(CommandOutcome outcome) {
            if (!(outcome instanceof CommandOutcome.JobsRegistered rest)) {
                handler.applied(outcome);
                return;
            }
            Iterator<CommandOutcome> applied = rest.jobs().iterator();
            List<CommandOutcome> all = new ArrayList<>(refusals.length);
            for (Refusal refusal : refusals) {
                all.add(refusal == null ? applied.next() : new CommandOutcome.Refused(rest.index(), refusal));
            }
            handler.applied(new CommandOutcome.JobsRegistered(rest.index(), all));
        }

        @Override
        public void lost(Proposals.Loss loss, String reason) {
            handler.lost(loss, reason);
        }
    }
}
