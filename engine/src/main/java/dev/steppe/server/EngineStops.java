package dev.steppe.server;

import dev.steppe.api.EngineAnswer;
import dev.steppe.api.PendingStop;
import dev.steppe.command.Command;
import dev.steppe.fsm.TokenRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.StopIntent;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The stops of an engine that concern all regions. Stateless, any thread. */
final class EngineStops {
    private EngineStops() {}

    /** The level is checked here, as the leader of an older build could not decode the request. */
    static CompletableFuture<EngineAnswer> request(EngineSender sender, JobKey job, boolean purge, long timeMs) {
        Command.DeregisterJob stop = new Command.DeregisterJob(job, purge, 0, false);
        return sender.onceCurrentIf(
                rights -> rights.allows(TokenRules.capabilityOf(stop), job.namespace()),
                view -> view.follows(ApplyRule.STOPS_GLOBALLY)
                        ? sender.send(requestId -> new GatewayMessage.StopEverywhere(requestId, stop, timeMs))
                        : CompletableFuture.completedFuture(new EngineAnswer.Refused(
                                Refusal.of(RefusalCode.LEVEL_TOO_LOW, "record a stop for other regions")
                                        .message())));
    }

    /** The pending stops of the jobs that the sender may read. */
    static List<PendingStop> pending(EngineSender sender) {
        StateView view = sender.viewIf(rights -> rights.allowsAnywhere(Capability.READ_JOB));
        Rights rights = sender.rights(view);
        return StopIntent.all(view).stream()
                .filter(row ->
                        rights.allows(Capability.READ_JOB, row.key().job().namespace()))
                .map(row -> new PendingStop(
                        row.key().job(),
                        row.key().region(),
                        row.value().command().stop().purge(),
                        row.value().command().timeMs(),
                        row.value().refusal()))
                .toList();
    }
}
