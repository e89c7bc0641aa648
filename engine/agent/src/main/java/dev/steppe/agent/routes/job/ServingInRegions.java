package dev.steppe.agent.routes.job;

import dev.steppe.agent.api.ServingWriter;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiRollout;
import dev.steppe.agent.object.ApiServing;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.Regions;
import dev.steppe.fsm.TokenRules;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.rollout.RolloutReport;
import dev.steppe.model.rollout.RolloutReport.RegionPart;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Adds to the report of a rollout what serves in each of its regions. A region that cannot be read is left out. */
final class ServingInRegions {
    private ServingInRegions() {}

    static CompletionStage<ApiRollout> add(Call call, RolloutReport report, String problem) {
        // The regions were read together, so one with an older view did not respond, and would only delay the response.
        long freshMs = report.regions().stream()
                .mapToLong(RegionPart::ageMs)
                .filter(ageMs -> ageMs >= 0)
                .min()
                .orElse(0);
        Map<String, ApiServing> serving = new ConcurrentHashMap<>(); // look-up only
        List<CompletableFuture<Void>> reads = new ArrayList<>();
        for (RegionPart part : report.regions()) {
            if (call.regions().has(part.region())) {
                Region region = call.regions().named(part.region());
                if (call.rightsIn(region).allows(Capability.READ_JOB, call.job().namespace())) {
                    serving.put(
                            part.region(),
                            ServingWriter.of(region.feed().state().view(), call.job()));
                }
            } else if (part.ageMs() == freshMs) {
                reads.add(read(call, part.region(), serving));
            }
        }
        return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                .thenApplyAsync(
                        _ -> ApiRollout.of(report, problem, serving),
                        call.region().workers());
    }

    private static CompletableFuture<Void> read(Call call, String region, Map<String, ApiServing> serving) {
        Regions regions = call.regions();
        JobKey job = call.job();
        String uri = "/v1/rollout/" + encoded(job.id()) + "/serving?region=" + encoded(region) + "&namespace="
                + encoded(job.namespace());
        // The secret of a local token must not leave its region.
        String secret = TokenRules.isGlobal(call.rights()) ? call.caller().secret() : "";
        return regions.read(regions.destination(region), uri, secret)
                .thenAccept(json -> {
                    if (!json.isMissingNode()) {
                        serving.put(region, ApiJson.read(json, ApiServing.class));
                    }
                })
                .toCompletableFuture();
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
