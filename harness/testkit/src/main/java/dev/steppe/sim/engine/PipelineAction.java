package dev.steppe.sim.engine;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import java.time.Duration;
import java.util.List;

/**
 * What workers and a dispatcher do in the world of pipelines, besides the {@link Command}s that are proposed as they
 * are. An action does nothing if its subject is gone.
 */
sealed interface PipelineAction {
    void applyTo(PipelineRun run);

    /** Submits jobs together, or one alone. */
    record SubmitAll(List<Job> jobs) implements PipelineAction {
        public SubmitAll {
            if (jobs.stream()
                    .anyMatch(job -> job.type() != JobType.BATCH || job.groups().size() != 1)) {
                throw new IllegalArgumentException("a job of a pipeline must be a batch job with one group");
            }
        }

        @Override
        public void applyTo(PipelineRun run) {
            run.operator().submitAll(jobs);
        }
    }

    /** Submits tasks with a handler as one list, or one task alone. Only that may await others. */
    record SubmitTasks(HandlerShape shape, List<String> names, List<String> awaited) implements PipelineAction {
        public SubmitTasks {
            if (names.isEmpty() || (names.size() > 1 && !awaited.isEmpty())) {
                throw new IllegalArgumentException("name a task; a list of several tasks cannot await others");
            }
        }

        List<JobKey> keys() {
            return names.stream().map(shape::keyOf).toList();
        }

        @Override
        public void applyTo(PipelineRun run) {
            run.operator().submitTasks(this);
        }
    }

    /** Stops or purges the job of the backlog in which a task waits. */
    record EndBacklog(JobKey task, boolean isPurge) implements PipelineAction {
        @Override
        public void applyTo(PipelineRun run) {
            JobKey job = run.backlogs().backlogOf(task);
            if (job != null) {
                run.operator().propose(isPurge ? new Command.PurgeJob(job, 0) : new Command.StopJob(job));
            }
        }
    }

    /** Creates a namespace with a weight, so that the namespaces share the nodes. */
    record SetWeight(String namespace, int weight) implements PipelineAction {
        @Override
        public void applyTo(PipelineRun run) {
            run.operator()
                    .propose(new Command.WriteKeyValues(List.of(
                            Namespace.TABLE.put(namespace, Namespace.UNRESTRICTED, Command.ANY_INDEX),
                            QueueSettings.WEIGHTS.put(namespace, weight, Command.ANY_INDEX))));
        }
    }

    /** Small jobs go first for so long, as in a new region. */
    record SetSmallFirst(long timeMs) implements PipelineAction {
        @Override
        public void applyTo(PipelineRun run) {
            QueuePolicy policy = QueuePolicy.DEFAULT.toBuilder()
                    .smallFirst(Duration.ofMillis(timeMs))
                    .build();
            run.operator()
                    .propose(new Command.WriteKeyValues(
                            List.of(QueueSettings.POLICY.put("", policy, Command.ANY_INDEX))));
        }
    }

    /** From now on tasks end shortly after a multiple of this time, so that calls and plans race. */
    record AlignEnds(long periodMs) implements PipelineAction {
        @Override
        public void applyTo(PipelineRun run) {
            run.fleet().alignEnds(periodMs);
        }
    }

    /** Stops the live allocations of a name, which then run elsewhere. */
    record StopAllocation(JobKey job, int ordinal) implements PipelineAction {
        private static final History.Transition MIGRATE = new History.Transition(true, false, false, false);

        @Override
        public void applyTo(PipelineRun run) {
            for (Allocation row : new JobDemand(run.world().view(), job).live()) {
                if (row.slot().ordinal() == ordinal) {
                    run.operator()
                            .propose(new Command.MarkAllocations(
                                    List.of(row.id()), MIGRATE, Evaluation.Trigger.ALLOC_STOP));
                }
            }
        }
    }

    /** Collects the garbage. */
    record Collect() implements PipelineAction {
        @Override
        public void applyTo(PipelineRun run) {
            run.operator().send(GatewayMessage.Collect::new);
        }
    }

    /** Starts a worker, unless the node has one. */
    record StartWorker(String node) implements PipelineAction {
        @Override
        public void applyTo(PipelineRun run) {
            run.fleet().start(node);
        }
    }

    /** A worker dies with its tasks, and the next one starts {@code afterMs} later; 0 = never. */
    record KillWorker(String node, long afterMs) implements PipelineAction {
        @Override
        public void applyTo(PipelineRun run) {
            if (afterMs == 0) {
                run.fleet().kill(node);
            } else if (run.fleet().worker(node).isPresent()) {
                run.fleet().restart(node, afterMs);
            }
        }
    }

    /** A worker leaves within {@code graceMs}, and the next one starts {@code afterMs} after that; 0 = never. */
    record LeaveWorker(String node, long graceMs, long afterMs) implements PipelineAction {
        @Override
        public void applyTo(PipelineRun run) {
            run.fleet().worker(node).ifPresent(worker -> worker.leave(graceMs, afterMs));
        }
    }

    /** The news of all workers cannot be stored for a while: their entries wait, or are refused. */
    record BlockNews(long durationMs, boolean isRefused) implements PipelineAction {
        @Override
        public void applyTo(PipelineRun run) {
            run.world().faults().blockNews(durationMs, isRefused);
        }
    }

    /** A worker stands still with its tasks, while its clock goes on. */
    record FreezeWorker(String node, long durationMs) implements PipelineAction {
        @Override
        public void applyTo(PipelineRun run) {
            run.fleet().worker(node).ifPresent(worker -> worker.freeze(durationMs));
        }
    }

    /** A worker loses all calls and responses. */
    record SilenceWorker(String node, long durationMs) implements PipelineAction {
        @Override
        public void applyTo(PipelineRun run) {
            run.fleet().worker(node).ifPresent(worker -> worker.silence(durationMs));
        }
    }
}
