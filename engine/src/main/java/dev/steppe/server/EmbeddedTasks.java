package dev.steppe.server;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.TaskId;
import dev.steppe.api.TaskQueue;
import dev.steppe.api.TaskRequest;
import dev.steppe.api.TaskStatus;
import dev.steppe.base.Required;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The tasks of one namespace, with the rights of one engine. It keeps no state of its own. Thread-safe. */
final class EmbeddedTasks implements TaskQueue {
    private final String namespace;
    private final EmbeddedEngine engine;
    private final Parts parts;

    /** The parts of the engine that this class uses beyond the API. */
    record Parts(RegionServer server, LeaderClient leader, EngineSender sender, ChangeFeed changes, TaskJobs jobs) {}

    EmbeddedTasks(String namespace, EmbeddedEngine engine, Parts parts) {
        this.namespace = namespace;
        this.engine = engine;
        this.parts = parts;
    }

    @Override
    public <O extends @Nullable Object> CompletableFuture<TaskId<O>> submit(TaskRequest<O> request) {
        return send(Required.value("request", request)).thenApply(answer -> {
            var _ = answer.orElseThrow();
            return request.id();
        });
    }

    @Override
    @SuppressWarnings("unchecked") // An id only yields results, so the id of a subtype can serve as an id of the type.
    public <O extends @Nullable Object> CompletableFuture<List<TaskId<O>>> submitAll(
            List<? extends TaskRequest<? extends O>> requests) {
        List<? extends TaskRequest<? extends O>> all = Required.list("requests", requests);
        List<TaskRequest<?>> rest = new ArrayList<>();
        List<List<TaskRequest<?>>> lists = TaskLists.of(all, rest);
        CompletableFuture<List<EngineAnswer>> answers = lists.isEmpty()
                ? sendInOrderOfDependencies(rest)
                : sendInTurn(lists)
                        .thenCompose(answer -> answer instanceof EngineAnswer.Accepted
                                ? sendInOrderOfDependencies(rest)
                                : CompletableFuture.completedFuture(List.of(answer)));
        return answers.thenApply(each -> {
            each.forEach(EngineAnswer::orElseThrow);
            return all.stream().map(request -> (TaskId<O>) request.id()).toList();
        });
    }

    /** Completes with the answer to the last list, or to the first that was not accepted. */
    private CompletableFuture<EngineAnswer> sendInTurn(List<List<TaskRequest<?>>> lists) {
        CompletableFuture<EngineAnswer> last = send(lists.get(0));
        for (List<TaskRequest<?>> list : lists.subList(1, lists.size())) {
            last = last.thenCompose(answer ->
                    answer instanceof EngineAnswer.Accepted ? send(list) : CompletableFuture.completedFuture(answer));
        }
        return last;
    }

    private CompletableFuture<List<EngineAnswer>> sendInOrderOfDependencies(List<TaskRequest<?>> requests) {
        List<JointSubmission.Step> steps = requests.stream()
                .map(request -> TaskJobs.stepOf(namespace, request))
                .toList();
        return JointSubmission.submit(steps, new ListSender(requests));
    }

    /** Sends the tasks of one list, and no more of them once one was not accepted. */
    private final class ListSender implements JointSubmission.Sender<EngineAnswer> {
        private final List<? extends TaskRequest<?>> requests;
        private final AtomicReference<@Nullable EngineAnswer> firstFailure = new AtomicReference<>();

        ListSender(List<? extends TaskRequest<?>> requests) {
            this.requests = requests;
        }

        @Override
        public CompletableFuture<EngineAnswer> submit(int position, List<String> togetherIds) {
            EngineAnswer failure = firstFailure.get();
            if (failure != null) {
                return CompletableFuture.completedFuture(failure);
            }
            return send(requests.get(position)).thenApply(answer -> {
                firstFailure.compareAndSet(null, isAccepted(answer) ? null : answer);
                return answer;
            });
        }

        @Override
        public boolean isAccepted(EngineAnswer response) {
            return response instanceof EngineAnswer.Accepted;
        }

        /** Always false, so that the tasks behind a refused task get its refusal, which names the cause. */
        @Override
        public boolean isRefused(EngineAnswer response) {
            return false;
        }

        /** Only keys can close a cycle, since any other id is new. */
        @Override
        public EngineAnswer refuse(int position, Refusal refusal) {
            return refused(requests.get(position), "it is on or behind a cycle of tasks", RefusalCode.DEPENDENCY_CYCLE);
        }
    }

    private CompletableFuture<EngineAnswer> send(TaskRequest<?> request) {
        return send(List.of(request));
    }

    /**
     * Sends a list of tasks. The level is checked here, as the leader of an older build could not decode the request.
     */
    private CompletableFuture<EngineAnswer> send(List<TaskRequest<?>> list) {
        return repeating(() -> TaskJobs.areStoredIn(parts.server.view())
                ? store(list)
                : parts.leader.onceCurrent(view -> TaskJobs.areStoredIn(view)
                        ? store(list)
                        : EngineSender.refused(RefusalCode.LEVEL_TOO_LOW, TaskJobs.ACTION)));
    }

    /** Stores one task, or one of the {@link TaskLists}. */
    private CompletableFuture<EngineAnswer> store(List<TaskRequest<?>> list) {
        CompletableFuture<EngineAnswer> stored = list.size() == 1
                ? engine.submit(parts.jobs.jobOf(namespace, list.get(0)), 0)
                : engine.proposeAt(nowMs -> parts.jobs.submissionOf(namespace, list, nowMs));
        return stored.thenCompose(answer -> answer instanceof EngineAnswer.Refused refusal
                        && refusal.code() != RefusalCode.PERMISSION_DENIED
                ? parts.leader.onceCurrent(view -> CompletableFuture.completedFuture(afterRefusal(list, refusal, view)))
                : CompletableFuture.completedFuture(answer));
    }

    /**
     * The response to a list that was refused. A known task was submitted before, so it is no failure, even if the
     * state has become full since.
     */
    private EngineAnswer afterRefusal(List<TaskRequest<?>> list, EngineAnswer.Refused refusal, StateView view) {
        TaskRequest<?> request = list.stream()
                .filter(each -> !isKnown(each.id(), view))
                .findFirst()
                .orElse(null);
        if (request == null || refusal.code().category() == RefusalCode.Category.INDEX_CONFLICT) {
            return new EngineAnswer.Accepted(view.index(), -1);
        }
        String reason = switch (refusal.code()) {
            case DEPENDENCY_UNKNOWN ->
                request.awaited().stream()
                        .filter(id -> !isKnown(id, view))
                        .findFirst()
                        .map(id -> "it awaits task " + id + ", which was not submitted or is forgotten")
                        .orElse(refusal.sentence());
            case LIMIT_UNKNOWN ->
                "not all of its limits " + request.shape().limits().toMap().keySet()
                        + " exist; set them with Engine.putLimit";
            case AMOUNT_UNKNOWN ->
                "not all of its amounts " + request.shape().amounts().toMap().keySet()
                        + " are known; give them to a node, or call Engine.declareAmount";
            default -> refusal.sentence();
        };
        return refused(request, reason, refusal.code());
    }

    private static EngineAnswer refused(TaskRequest<?> request, String reason, RefusalCode code) {
        return new EngineAnswer.Refused("task " + request.id() + " was not submitted: " + reason, code);
    }

    private boolean isKnown(TaskId<?> id, StateView view) {
        return TaskJobs.isKnown(TaskJobs.keyOf(namespace, id), view);
    }

    private CompletableFuture<EngineAnswer> repeating(Supplier<CompletableFuture<EngineAnswer>> request) {
        return repeating(request, parts.server::isRunning);
    }

    /**
     * Retries a request that does no harm if it is applied twice. If an attempt had an unknown outcome, the result is
     * {@code Unknown} instead of {@code Busy}.
     */
    static CompletableFuture<EngineAnswer> repeating(
            Supplier<CompletableFuture<EngineAnswer>> request, BooleanSupplier isRunning) {
        AtomicReference<EngineAnswer> ifBusy = new AtomicReference<>(new EngineAnswer.Busy());
        return Engine.retrying(() -> request.get().thenApply(answer -> {
                    if (answer instanceof EngineAnswer.Unknown && isRunning.getAsBoolean()) {
                        ifBusy.set(answer);
                        return new EngineAnswer.Busy();
                    }
                    return answer;
                }))
                .thenApply(answer -> answer instanceof EngineAnswer.Busy ? ifBusy.get() : answer);
    }

    @Override
    public <O extends @Nullable Object> CompletableFuture<O> await(TaskId<O> id) {
        JobKey key = TaskJobs.keyOf(namespace, Required.value("id", id));
        return engine.atEnd(key, end -> {
            TaskStatus<O> status = TaskJobs.statusOf(namespace, id, end.view());
            if (status == null) {
                throw new NoSuchElementException("task " + id + " was not submitted, or is forgotten");
            }
            return status.result();
        });
    }

    @Override
    public <O extends @Nullable Object> CompletableFuture<Optional<TaskStatus<O>>> status(TaskId<O> id) {
        Required.value("id", id);
        return parts.leader.currentAcrossElections().thenApply(published -> {
            StateView view = parts.changes.newest(published); // An await may have ended on a view that is newer still.
            StateView readable = parts.sender.require(rights -> rights.allows(Capability.READ_JOB, namespace), view);
            return Optional.ofNullable(TaskJobs.statusOf(namespace, id, readable));
        });
    }

    @Override
    public CompletableFuture<Boolean> cancel(TaskId<?> id) {
        JobKey key = TaskJobs.keyOf(namespace, Required.value("id", id));
        return status(id)
                .thenCompose(before -> before.isEmpty() || before.get().state().hasEnded()
                        ? CompletableFuture.completedFuture(false)
                        : cancel(() -> engine.stop(key), parts.server::isRunning));
    }

    /**
     * Sends the stop of a task, and completes with whether the task ends as canceled. Apply decides that: it refuses
     * the stop if the task has succeeded or failed first.
     */
    static CompletableFuture<Boolean> cancel(
            Supplier<CompletableFuture<EngineAnswer>> stop, BooleanSupplier isRunning) {
        AtomicReference<@Nullable EngineAnswer> unknown = new AtomicReference<>();
        Supplier<CompletableFuture<EngineAnswer>> attempt = () -> stop.get().thenApply(answer -> {
            if (answer instanceof EngineAnswer.Unknown) {
                unknown.set(answer);
            }
            return answer;
        });
        return repeating(attempt, isRunning).thenApply(answer -> {
            RefusalCode code = answer instanceof EngineAnswer.Refused refused ? refused.code() : null;
            // An attempt with an unknown outcome may have canceled the task that has been collected since.
            EngineAnswer decisive = code == RefusalCode.JOB_NOT_FOUND ? unknown.get() : answer;
            if (decisive == null || code == RefusalCode.TASK_FINISHED) {
                return false;
            }
            var _ = decisive.orElseThrow();
            return true;
        });
    }
}
