package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that change the goal of a rebalancing. The agent checks their values. */
final class GoalOptions {
    @Option(
            names = "--weight",
            paramLabel = "TERM=N",
            description = "The weight of balance:MEASURE, overload:MEASURE:PERCENT, apart, apart:ATTRIBUTE, spreads,"
                    + " affinities, node, move, size or outage. May be repeated.")
    private Map<String, BigDecimal> weights = new LinkedHashMap<>();

    @Option(names = "--price", paramLabel = "ATTRIBUTE", description = "The attribute that has each node's price.")
    private @Nullable String price;

    @Option(names = "--threshold", paramLabel = "GAIN", description = "Leave smaller gains for each move alone.")
    private @Nullable BigDecimal threshold;

    @Option(names = "--allow-outages", description = "Also plan moves that leave a group without a serving allocation.")
    private boolean allowsOutages;

    @Option(
            names = "--allow-worse",
            description = "Let spreads, affinities, the distance of replicas and other resources get worse.")
    private boolean allowsWorse;

    @Option(names = "--node-pool", paramLabel = "POOL", description = "Move only among the nodes of this pool.")
    private @Nullable String pool;

    @Option(names = "--only-namespace", paramLabel = "NAME", description = "Move only allocations of this namespace.")
    private @Nullable String namespace;

    @Option(names = "--search-seed", paramLabel = "N", description = "Of the search. Default: 0.")
    private @Nullable Long seed;

    @Option(names = "--effort", paramLabel = "N", description = "The length of the search, 1 to 1000. Default: 30.")
    private @Nullable Integer effort;

    GoalOptions() {}

    /** The fields of the request for the options that were given. */
    ObjectNode toJson() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("Price", price)
                .put("Threshold", threshold)
                .put("AllowOutages", allowsOutages ? Boolean.TRUE : null)
                .put("AllowWorse", allowsWorse ? Boolean.TRUE : null)
                .put("NodePool", pool)
                .put("OnlyNamespace", namespace)
                .put("Seed", seed)
                .put("Effort", effort)
                .removeNulls();
        weights.forEach((term, weight) -> json.withObjectProperty("Weights").put(term, weight));
        return json;
    }
}
