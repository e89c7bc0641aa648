package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.state.Region;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.rollout.RolloutOptions;
import java.util.ArrayList;
import java.util.List;

/** Reads the options with which a request begins a rollout, and passes them on to the leader. Stateless. */
final class RolloutRequests {
    private static final String DEFERRED_REGIONS = "DeferredRegions";

    /** The regions without which a submission or retry goes on. */
    static final Field DEFERRED = Field.list(DEFERRED_REGIONS);

    private RolloutRequests() {}

    /** The options of a submission or retry. Only a body that has any is parsed for them. */
    static RolloutOptions options(Call call, Region region) {
        List<String> deferred = new ArrayList<>();
        for (JsonNode name :
                call.options().has(DEFERRED_REGIONS) ? call.json().path(DEFERRED_REGIONS) : List.<JsonNode>of()) {
            if (!name.isTextual()) {
                throw new RequestRefused(BAD_REQUEST, DEFERRED_REGIONS + " must list the names of regions");
            }
            deferred.add(name.asText());
        }
        RolloutOptions options = RolloutOptions.deferring(deferred);
        requireSupport(options, region);
        return options;
    }

    /** Refuses options that the apply level of {@code region} does not have. */
    static void requireSupport(RolloutOptions options, Region region) {
        if (!options.deferredRegions().isEmpty()) {
            requireUpgraded(region, DEFERRED_REGIONS);
        }
    }

    /** The leader of a region below this level may be of a release that knows neither options nor named waits. */
    static boolean isUpgraded(Region region) {
        return region.access().view().follows(ApplyRule.WAITING_REGIONS_ROLL_BACK);
    }

    static void requireUpgraded(Region region, String field) {
        if (!isUpgraded(region)) {
            throw new RequestRefused(
                    BAD_REQUEST,
                    field + " needs apply level 5 in region " + region.name()
                            + ": upgrade all its servers and remove their max_level, or ask another region");
        }
    }

    /** The request that submits with {@code options}. */
    static GatewayMessage.Ask request(GatewayMessage.SubmitRollout submission, RolloutOptions options) {
        return options.equals(RolloutOptions.NONE)
                ? submission
                : new GatewayMessage.SubmitRolloutWith(submission, options);
    }
}
