package dev.steppe.leader;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.TimeLimitSettings;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The entries of this leader that are not yet applied, and that change what the admission of a job reads: the settings
 * of the region, or the rows of jobs. A view has an entry before its outcome arrives. Owned by the leader agent.
 */
final class JobsInFlight {
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private int settingsCount;

    /** Whether an entry changes the level, the scheduler's configuration, a namespace or the time limits of a pool. */
    boolean changesSettings() {
        return settingsCount > 0;
    }

    /** Whether an entry may create, change, stop or remove the job. */
    boolean changes(JobKey job, StateView view) {
        for (Entry entry : entries) {
            if (!entry.hasEnded && entry.changes(job, view)) {
                return true;
            }
        }
        return false;
    }

    /** Whether an entry may create, change, revive, stop or remove any job. */
    boolean changesAnyJob() {
        return !entries.isEmpty();
    }

    /** Whether an entry may launch a child of the periodic job. */
    boolean launches(JobKey parent) {
        for (Entry entry : entries) {
            if (!entry.hasEnded
                    && entry.command instanceof Command.LaunchPeriodic launch
                    && launch.parent().equals(parent)) {
                return true;
            }
        }
        return false;
    }

    /** The handler for the outcome of {@code command}, which is in flight from now until that handler is called. */
    Proposals.OutcomeHandler track(Command command, Proposals.OutcomeHandler handler) {
        boolean isOfSettings = isOfSettings(command);
        if (!isOfSettings && !isOfJobs(command)) {
            return handler;
        }
        Entry entry = new Entry(command, isOfSettings, handler);
        entries.addLast(entry);
        settingsCount += isOfSettings ? 1 : 0;
        return entry;
    }

    /** Undoes {@link #track} for a command that the log has not accepted. */
    void forget(Proposals.OutcomeHandler tracked) {
        if (tracked instanceof Entry entry) {
            entry.end();
        }
    }

    private static boolean isOfSettings(Command command) {
        if (command instanceof Command.WithKeyValues combined) {
            return isOfSettings(combined.command()) || isOfSettings(combined.rows());
        } else if (command instanceof Command.WriteKeyValues rows) {
            return rows.writes().stream()
                    .anyMatch(write ->
                            Namespace.TABLE.keyOf(write.key()) != null || TimeLimitSettings.isStoredUnder(write.key()));
        }
        return command instanceof Command.SetSchedulerConfig
                || command instanceof Command.DeclareNamespaces
                || command instanceof Command.RaiseLevel
                || command instanceof Command.RestoreSnapshot;
    }

    private static boolean isOfJobs(Command command) {
        return command instanceof Command.Submit
                || command instanceof Command.Dispatch
                || command instanceof Command.FailDeployment
                || command instanceof Command.ResumePipeline
                || command instanceof Command.SettleDependencies
                || command instanceof Command.EvaluateJob
                || command instanceof Command.MarkAllocations
                || !jobsOf(command).isEmpty();
    }

    /** The jobs that the command names and may change. The child of a dispatch without a name is not known yet. */
    static List<JobKey> jobsOf(Command command) {
        if (command instanceof Command.Submit submit) {
            return submit.items().stream().map(item -> item.job().key()).toList();
        } else if (command instanceof Command.Dispatch dispatch) {
            return dispatch.items().stream()
                    .map(ChildRequest::namedChild)
                    .filter(Objects::nonNull)
                    .toList();
        } else if (command instanceof Command.StopJobs stops) {
            return stops.jobs();
        } else if (command instanceof Command.Collect rows) {
            return rows.jobs();
        } else if (command instanceof Command.AdoptJobs adopt) {
            return jobsOf(Command.AdoptWork.of(adopt));
        } else if (command instanceof Command.AdoptWork adopt) {
            return adopt.jobs().stream().map(work -> work.job().key()).toList();
        } else if (command instanceof Command.WithKeyValues combined) {
            return jobsOf(combined.command());
        }
        JobKey job = jobOf(command);
        return job == null ? List.of() : List.of(job);
    }

    private static @Nullable JobKey jobOf(Command command) {
        return switch (command) {
            case Command.StopJob stop -> stop.job();
            case Command.PurgeJob purge -> purge.job();
            case Command.DeregisterJob stop -> stop.job();
            case Command.StopGlobally stop -> stop.stop().job();
            case Command.ScaleGroup scaling -> scaling.job();
            case Command.RevertJob revert -> revert.job();
            case Command.StageJob stage -> stage.spec().key();
            case Command.MoveRollout move -> move.job();
            case Command.LaunchPeriodic launch -> launch.child();
            default -> null;
        };
    }

    private final class Entry implements Proposals.OutcomeHandler {
        private final Command command;
        private final boolean isOfSettings;
        private final Proposals.OutcomeHandler handler;
        /** The jobs of the command, built on the first query; plain submissions make none. Never iterated. */
        private @Nullable Set<JobKey> jobs;

        private boolean hasEnded;

        private Entry(Command command, boolean isOfSettings, Proposals.OutcomeHandler handler) {
            this.command = command;
            this.isOfSettings = isOfSettings;
            this.handler = handler;
        }

        /** A failed deployment may revert its job, and a resumption gives versions to jobs that it does not name. */
        private boolean changes(JobKey job, StateView view) {
            if (command instanceof Command.FailDeployment failure) {
                Deployment deployment = view.deployment(failure.deploymentId());
                return deployment == null || deployment.job().equals(job);
            } else if (command instanceof Command.ResumePipeline resumption) {
                return resumption.job().namespace().equals(job.namespace());
            } else if (command instanceof Command.Dispatch && !ChildRequest.mayBeChild(job)) {
                return false; // Every dispatch asks for its parent, which need not cost the keys of all children.
            }
            jobs = jobs == null ? new HashSet<>(jobsOf(command)) : jobs;
            return jobs.contains(job);
        }

        @Override
        public void applied(CommandOutcome outcome) {
            end();
            handler.applied(outcome);
        }

        @Override
        public void lost(Proposals.Loss loss, String reason) {
            end();
            handler.lost(loss, reason);
        }

        private void end() {
            hasEnded = true;
            settingsCount -= isOfSettings ? 1 : 0;
            while (!entries.isEmpty() && entries.getFirst().hasEnded) {
                entries.removeFirst();
            }
            while (!entries.isEmpty() && entries.getLast().hasEnded) {
                entries.removeLast();
            }
        }
    }
}
