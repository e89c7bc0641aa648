package dev.steppe.agent.routes.job;

import dev.steppe.agent.object.ApiScalingPolicy;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.agent.state.ScalingPolicies;
import dev.steppe.model.acl.Capability;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The routes at which autoscalers read the {@code scaling} blocks of jobs. */
public final class ScalingPolicyRoutes {
    private static final Rule LISTS = Rule.described(
            Rule.words(Capability.LIST_SCALING_POLICIES),
            Rule.of(Capability.LIST_SCALING_POLICIES)
                    .or(Rule.FILTERED.and(
                            (call, view) -> call.query().namespace().equals("*"))));

    private ScalingPolicyRoutes() {}

    public static List<Route> routes() {
        return List.of(
                Route.read(
                                "/v1/scaling/policies",
                                "lists scaling policies",
                                ApiScalingPolicy.Stub[].class,
                                ScalingPolicyRoutes::list)
                        .needs(LISTS)
                        .with("job", "type", "prefix", "filter", "per_page", "next_token", "reverse"),
                Route.read(
                                "/v1/scaling/policy/{id}",
                                "shows a scaling policy",
                                ApiScalingPolicy.class,
                                ScalingPolicyRoutes::show)
                        .needs(Rule.anywhere(Capability.READ_SCALING_POLICY)));
    }

    /** The policies that the sender may list in the namespaces of the request, ordered by ID. */
    public static Stream<ApiScalingPolicy> listed(Call call, RegionState state) {
        Predicate<String> namespaces = call.namespaces(Capability.LIST_SCALING_POLICIES);
        return policies(call).all(state).stream()
                .filter(policy -> namespaces.test(policy.target().namespace()));
    }

    private static ScalingPolicies policies(Call call) {
        return call.region().feed().scalingPolicies();
    }

    private static Found list(Call call, RegionState state) {
        String job = call.query().text("job");
        String type = call.query().text("type");
        String prefix = call.query().text("prefix");
        return Found.ofScalingPolicies(policies(call).changeIndex(state), () -> {
            Stream<ApiScalingPolicy> named = listed(call, state)
                    .filter(policy -> job.isEmpty() || policy.target().job().equals(job))
                    .filter(policy ->
                            policy.type().startsWith(type) && policy.id().startsWith(prefix));
            return Listing.of(ApiScalingPolicy.Stub.class, ApiScalingPolicy::id, ApiScalingPolicy::stub)
                    .write(named, call.query());
        });
    }

    private static Found show(Call call, RegionState state) {
        ApiScalingPolicy policy = policies(call).find(call.path("id"), state);
        if (policy == null) {
            return Found.nothing(state, Table.JOBS, "policy not found");
        }
        // Autoscalers name no namespace here.
        Call.require(call.rights()
                .allows(Capability.READ_SCALING_POLICY, policy.target().namespace()));
        return Found.ofScalingPolicies(policy.indexes().modifyIndex(), () -> new Found.Body(policy, ""));
    }
}
