package dev.steppe.agent.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.audit.AuditLog.Stage;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.RolloutRecord;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Records what rollouts change in the region that this server leads. These requests come over the links between
 * regions, and pass no route. Called by the leader agent, which must not wait for the disk.
 */
public record RolloutTrail(AuditLog log) implements Consumer<RolloutRecord> {
    @Override
    public void accept(RolloutRecord record) {
        RolloutRecord.Cause cause = record.cause();
        RolloutRecord.Change change = record.change();
        ObjectNode line = Jackson.MAPPER
                .createObjectNode()
                .put("request", record.requestId())
                .put("from", cause.fromRegion())
                .put("cause", cause.isStep() ? "rollout" : "request");
        AclToken token = cause.token();
        if (token != null) {
            line.putObject("token")
                    .put("accessor", token.accessorId())
                    .put("name", token.spec().name());
        }
        line.put("route", "rollout " + change.action())
                .putObject("object")
                .put("namespace", change.job().namespace())
                .put("job", change.job().id());
        ObjectNode details = line.putObject("change");
        if (!change.rolloutId().isEmpty()) {
            details.put("Rollout", change.rolloutId()).put("Version", change.version());
        }
        if (cause.reason() != StatusReason.NONE) {
            details.put("Reason", cause.reason().name().toLowerCase(Locale.ROOT));
        }
        change.regions().forEach(line.putArray("regions")::add);
        VerbOutcome outcome = record.outcome();
        if (outcome != null) {
            line.put("outcome", word(outcome));
        }
        var _ = log.append(outcome == null ? Stage.RECEIVED : Stage.COMPLETED, line);
    }

    private static String word(VerbOutcome outcome) {
        return switch (outcome) {
            case APPLIED -> "accepted";
            case ALREADY -> "unchanged";
            case REFUSED, SUPERSEDED -> "refused";
            case UNKNOWN -> "failed";
        };
    }
}
