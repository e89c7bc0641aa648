package dev.steppe.leader;

import dev.steppe.apply.ApplyTx;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.PipelineCommands;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.pipeline.DependentRelease;
import dev.steppe.pipeline.OpenResumption;
import dev.steppe.pipeline.Pipeline;
import dev.steppe.pipeline.ResumptionOrder;
import dev.steppe.pipeline.ResumptionPart;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request to resume a pipeline that is too large for an entry, or has a job that the region would not admit. Owned
 * by the leader agent.
 *
 * <p>It waits until earlier releases and resumptions have ended, and reads the pipeline in one view, a portion in each
 * duty cycle. Then it stores the ordered list of jobs, one part after the other. Nothing is resumed until the entry of
 * the last part has stored the {@link OpenResumption}. The response follows when a view no longer has that row.
 */
final class LargeResumption implements Proposals.OutcomeHandler {
    private final Request request;
    private final Proposals proposals;
    private final int partMaxBytes;
    private Stage stage = Stage.WAITING;
    private long seenIndex;
    private @Nullable Pipeline pipeline;
    private @Nullable ResumptionOrder order;
    private List<JobKey> unstored = List.of();
    private int partCount;
    private long openIndex;

    /**
     * A request to resume a pipeline.
     *
     * @param refusedIndex the entry with which the plain command was refused
     */
    record Request(long id, Command.ResumePipeline command, long refusedIndex, Consumer<Answer> onResponse) {}

    private enum Stage {
        WAITING,
        READING,
        ORDERING,
        STORING,
        /** The last part is proposed. */
        OPENING,
        OPEN,
        OVER
    }

    LargeResumption(Request request, Proposals proposals, int partMaxBytes) {
        this.request = request;
        this.proposals = proposals;
        this.partMaxBytes = partMaxBytes;
    }

    /** Whether the request has its response. */
    boolean isOver() {
        return stage == Stage.OVER;
    }

    /** Does a bounded amount of work; returns 0 if it has to wait. */
    int doWork(StateView view) {
        if (stage == Stage.WAITING && isSettled(view)) {
            seenIndex = view.index();
            pipeline = PipelineCommands.pipelineOf(view, request.command.job());
            stage = Stage.READING;
        } else if (stage == Stage.READING) {
            read(Objects.requireNonNull(pipeline));
        } else if (stage == Stage.ORDERING) {
            List<JobKey> jobs = Objects.requireNonNull(order).advance(ApplyTx.STEPS_MAX);
            if (jobs != null) {
                unstored = jobs;
                storeNext();
            }
        } else if (stage == Stage.OPEN && view.index() >= openIndex && OpenResumption.of(view) == null) {
            KeyValue last = ResumptionPart.TABLE.stored(view, ResumptionPart.keyOf(seenIndex, partCount - 1));
            respond(new CommandOutcome.Done(last == null ? openIndex : last.modifyIndex()));
        } else {
            return 0;
        }
        return 1;
    }

    private boolean isSettled(StateView view) {
        return view.index() >= request.refusedIndex
                && !DependentRelease.isAnyOpenUpTo(view, request.refusedIndex)
                && OpenResumption.TABLE.stored(view, "") == null;
    }

    private void read(Pipeline jobs) {
        if (!jobs.read(ApplyTx.STEPS_MAX)) {
            return;
        }
        pipeline = null;
        Refusal refusal = jobs.refusal();
        if (refusal != null) {
            respond(new CommandOutcome.Refused(request.refusedIndex, refusal));
        } else if (jobs.undone().isEmpty()) {
            respond(new CommandOutcome.Done(request.refusedIndex));
        } else {
            order = new ResumptionOrder(jobs.undone());
            stage = Stage.ORDERING;
        }
    }

    private void storeNext() {
        ResumptionPart part = ResumptionPart.firstOf(unstored, partMaxBytes);
        unstored = unstored.subList(part.jobIds().size(), unstored.size());
        List<Write> writes = new ArrayList<>();
        writes.add(ResumptionPart.TABLE.put(ResumptionPart.keyOf(seenIndex, partCount++), part, Command.ANY_INDEX));
        stage = unstored.isEmpty() ? Stage.OPENING : Stage.STORING;
        if (stage == Stage.OPENING) {
            OpenResumption open = new OpenResumption(seenIndex, request.command.submitTimeMs(), partCount, 0, 0);
            writes.add(OpenResumption.TABLE.put("", open, 0));
        }
        proposals.propose(new Command.WriteKeyValues(writes), this);
    }

    @Override
    public void applied(CommandOutcome outcome) {
        if (isOver()) {
            return;
        } else if (!(outcome instanceof CommandOutcome.Done done)) {
            respond(outcome);
        } else if (stage == Stage.STORING) {
            storeNext();
        } else {
            openIndex = done.index();
            stage = Stage.OPEN;
        }
    }

    @Override
    public void lost(Proposals.Loss loss, String reason) {
        boolean isHarmless = loss == Proposals.Loss.UNKNOWN && stage == Stage.STORING;
        if (!isOver()) {
            stage = Stage.OVER;
            request.onResponse.accept(Responses.lost(request.id, isHarmless ? Proposals.Loss.NOT_LED : loss, reason));
        }
    }

    /**
     * Ends the request because this server cannot go on. Nothing is resumed before the last part, so until then the
     * sender tries again.
     */
    void abandon(String reason) {
        if (stage == Stage.OPENING || stage == Stage.OPEN) {
            lost(Proposals.Loss.UNKNOWN, reason);
        } else {
            lost(Proposals.Loss.NOT_LED, "");
        }
    }

    private void respond(CommandOutcome outcome) {
        stage = Stage.OVER;
        Responses.respond(request.id, outcome, request.onResponse);
    }
}
