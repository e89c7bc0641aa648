package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.pipeline.DependentRelease;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Serves the requests whose work along dependencies may take several entries
 * ({@code engine/docs/internals/bounds.md#pipelines}). The response to a stop waits for the cancellations that follow
 * from it, and pipelines that are too large for one entry are resumed one after the other. Time is log time. Owned by
 * the leader agent.
 */
final class PipelineRequests {
    /** How long the response to a stop waits for its cascade. The stop itself is committed by then. */
    private static final long STOP_WAIT_MAX_MS = 10_000;

    private static final int RESUMPTIONS_MAX = 256;

    private final Proposals proposals;
    private final List<Stop> stops = new ArrayList<>();
    private final ArrayDeque<LargeResumption> resumptions = new ArrayDeque<>();
    private boolean isLeading;
    private long nowMs;

    private record Stop(long index, Runnable respond, long deadlineMs) {}

    PipelineRequests(Proposals proposals) {
        this.proposals = proposals;
    }

    /** Whether the command stops or purges a job. */
    static boolean isStop(Command command) {
        return command instanceof Command.StopJob
                || command instanceof Command.PurgeJob
                || command instanceof Command.DeregisterJob
                || (command instanceof Command.WithKeyValues combined && isStop(combined.command()));
    }

    /** A receiver for the response to a stop, which passes it on once the stop has reached all jobs behind it. */
    Consumer<Answer> afterCascade(Consumer<Answer> onResponse) {
        return Responses.like(onResponse, response -> {
            Answer plain = response instanceof GatewayMessage.Applied applied ? applied.accepted() : response;
            if (isLeading && plain instanceof Accepted accepted) {
                stops.add(new Stop(accepted.index(), () -> onResponse.accept(response), nowMs + STOP_WAIT_MAX_MS));
            } else {
                onResponse.accept(response);
            }
        });
    }

    /** Proposes the command as it is, and resumes the pipeline in parts if the job policy or apply ask for that. */
    void resume(long requestId, Command.ResumePipeline command, int entryMaxBytes, Consumer<Answer> onResponse) {
        proposals.propose(command, new Proposals.OutcomeHandler() {
            @Override
            public void applied(CommandOutcome outcome) {
                if (!(outcome instanceof CommandOutcome.Refused refused)
                        || refused.refusal().code() != RefusalCode.ENTRY_TOO_LARGE) {
                    Responses.respond(requestId, outcome, onResponse);
                } else if (!isLeading) {
                    onResponse.accept(Responses.lost(requestId, Proposals.Loss.NOT_LED, ""));
                } else if (resumptions.size() == RESUMPTIONS_MAX) {
                    onResponse.accept(new GatewayMessage.Busy(requestId));
                } else {
                    var request = new LargeResumption.Request(requestId, command, refused.index(), onResponse);
                    resumptions.add(new LargeResumption(request, proposals, entryMaxBytes / 2));
                }
            }

            @Override
            public void lost(Proposals.Loss loss, String reason) {
                onResponse.accept(Responses.lost(requestId, loss, reason));
            }
        });
    }

    void lead(long newNowMs) {
        isLeading = true;
        nowMs = newNowMs;
    }

    /** Ends every request. The next leader finishes what the log has. */
    void follow() {
        isLeading = false;
        giveUp("the leader changed while the pipeline was being resumed; resume it again");
    }

    /** Ends every request. A resumption that has begun ends as unknown, with this {@code reason}. */
    void giveUp(String reason) {
        stops.forEach(stop -> stop.respond.run());
        stops.clear();
        resumptions.forEach(resumption -> resumption.abandon(reason));
        resumptions.clear();
    }

    /** Runs one duty cycle on the newest committed view; returns the amount of work. */
    int doWork(StateView view, long newNowMs) {
        nowMs = newNowMs;
        int workCount = stops.isEmpty() ? 0 : respondToStops(view);
        LargeResumption first = resumptions.peekFirst();
        if (first != null && first.isOver()) {
            resumptions.removeFirst();
            return workCount + 1;
        }
        return first == null ? workCount : workCount + first.doWork(view);
    }

    private int respondToStops(StateView view) {
        List<Stop> due = new ArrayList<>();
        stops.removeIf(stop -> (nowMs >= stop.deadlineMs
                        || (view.index() >= stop.index && !DependentRelease.isAnyOpenOf(view, stop.index)))
                && due.add(stop));
        due.forEach(stop -> stop.respond.run());
        return due.size();
    }
}
