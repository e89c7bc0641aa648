package dev.steppe.agent.routes.job;

import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Regions;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.JobRequest;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.Multiregion;
import dev.steppe.state.StateView;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The rule of a route that receives a job. Only the job names its namespace and region, so the route completes the
 * check, and the job is read once. A token without the capability here may have it in the region of the job.
 */
public record SubmissionRule(Capability capability, Function<Call, JobRequest> reader) implements Rule {
    @Override
    public boolean allows(Call call, StateView view) {
        if (call.rights().allowsAnywhere(capability)) {
            return true;
        }
        Regions regions = call.regions();
        String region = regions.names().size() > 1 ? readRegion(call) : "";
        return regions.has(region) && call.rightsIn(regions.named(region)).allowsAnywhere(capability);
    }

    @Override
    public String description() {
        return Rule.words(capability);
    }

    /** The region of other agents that must check the token, as it has no use here; empty if there is none. */
    public String remoteRegion(Call call) {
        Regions regions = call.regions();
        if (call.rights().allowsAnywhere(capability) || regions.allNames().equals(regions.names())) {
            return "";
        }
        String region = readRegion(call);
        return !regions.has(region) && regions.allNames().contains(region) ? region : "";
    }

    /** Empty if the job is malformed. */
    private String readRegion(Call call) {
        try {
            JobRequest request = reader.apply(call);
            return request.reading() instanceof JobReading.Accepted accepted
                    ? regionOf(call, request.region(), accepted.job().multiregion())
                    : "";
        } catch (RequestRefused malformed) {
            return "";
        }
    }

    /**
     * The region of the query, else that of the body, else that of the server. The default name {@code global} stands
     * for the latter if no region is called so. A job of several regions goes to one of its own.
     */
    public static String regionOf(Call call, String wanted, @Nullable Multiregion multiregion) {
        boolean isOwn = !call.query().text("region").isEmpty()
                || wanted.isEmpty()
                || (wanted.equals(Regions.DEFAULT_NAME) && !call.regions().has(wanted));
        String region = isOwn ? call.region().name() : wanted;
        return multiregion == null
                        || !call.regions().has(region)
                        || multiregion.regionNames().contains(region)
                ? region
                : multiregion.regionNames().get(0);
    }
}
