package dev.steppe.agent.routes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the goal of a rebalancing from the body of a request ({@code engine/docs/operate/rebalancing.md#terms}). */
final class GoalRequest {
    static final List<Field> FIELDS = List.of(
            Field.text("Goal"),
            Field.text("Measure"),
            Field.text("Namespace"),
            Field.text("JobID"),
            Field.number("MaxMoves"),
            Field.any("Weights"),
            Field.text("Price"),
            Field.any("Threshold"),
            Field.flag("AllowOutages"),
            Field.flag("AllowWorse"),
            Field.text("NodePool"),
            Field.text("OnlyNamespace"),
            Field.number("Seed"),
            Field.number("Effort"));

    /** About a minute, for which no other plan is made. */
    private static final int EFFORT_MAX = 1_000;

    private static final Pattern OVERLOAD = Pattern.compile("overload:(.+):([0-9]{1,2}|100)");

    private GoalRequest() {}

    static RebalanceGoal read(Description body, StateView view) {
        return Description.valid(() -> {
            RebalanceGoal.Builder goal = presetOf(body, view)
                    .price(body.text("Price"))
                    .allowsOutages(body.json().path("AllowOutages").asBoolean())
                    .preserves(!body.json().path("AllowWorse").asBoolean())
                    .pool(body.text("NodePool"))
                    .namespace(body.text("OnlyNamespace"));
            JsonNode weights = body.json().path("Weights");
            if (body.json().hasNonNull("Weights") && !weights.isObject()) {
                throw Description.refusal("Weights must be an object such as {\"balance:cpu\": 1}");
            }
            if (weights.has("outage") && !body.json().path("AllowOutages").asBoolean()) {
                throw Description.refusal("the weight of an outage counts only if outages are allowed; allow them,"
                        + " or leave the weight out");
            }
            weights.properties().forEach(term -> weigh(term.getKey(), numberOf(term.getKey(), term.getValue()), goal));
            if (body.json().hasNonNull("Threshold")) {
                goal.threshold(numberOf("Threshold", body.json().path("Threshold")));
            }
            if (body.json().hasNonNull("Seed")) {
                goal.seed(body.whole("Seed", 0, Long.MAX_VALUE));
            }
            if (body.json().hasNonNull("Effort")) {
                goal.effort((int) body.whole("Effort", 1, EFFORT_MAX));
            }
            return goal.build();
        });
    }

    private static RebalanceGoal.Builder presetOf(Description body, StateView view) {
        String measure = body.text("Measure");
        List<String> measures = List.of((measure.isEmpty() ? RebalanceGoal.COUNT : measure).split(",", -1));
        RebalanceGoal goal = switch (body.text("Goal")) {
            case "even" -> RebalanceGoal.even(measures.get(0).strip());
            case "compact" -> RebalanceGoal.compact();
            case "repair" -> RebalanceGoal.repair();
            case "room" -> RebalanceGoal.roomFor(submitted(jobOf(body), view));
            case "custom" -> RebalanceGoal.builder().build();
            default -> throw Description.refusal("the goal must be even, compact, repair or room, or custom");
        };
        if (!measure.isEmpty() && goal.kind() != RebalanceGoal.Kind.EVEN) {
            throw Description.refusal("only the goal even has a measure; leave it out");
        }
        if (goal.job().isEmpty() && !(body.text("JobID") + body.text("Namespace")).isEmpty()) {
            throw Description.refusal("only the goal room names a job and its namespace; leave them out");
        }
        RebalanceGoal.Builder builder = goal.toBuilder();
        measures.stream().skip(1).forEach(other -> builder.balance(other.strip(), 1));
        return builder;
    }

    private static double numberOf(String name, JsonNode value) {
        if (!value.isNumber()) {
            throw Description.refusal(name + " is " + value + "; give a number");
        }
        return value.doubleValue();
    }

    private static void weigh(String term, double weight, RebalanceGoal.Builder goal) {
        Matcher overload = OVERLOAD.matcher(term);
        String subject = term.substring(term.indexOf(':') + 1);
        switch (term.contains(":") ? term.substring(0, term.indexOf(':') + 1) : term) {
            case "balance:" -> goal.balance(subject, weight);
            case "apart" -> goal.apart(RebalanceGoal.NODE, weight);
            case "apart:" -> goal.apart(subject, weight);
            case "spreads" -> goal.spreads(weight);
            case "affinities" -> goal.affinities(weight);
            case "node" -> goal.nodeCost(weight);
            case "move" -> goal.moveCost(weight);
            case "size" -> goal.sizeCost(weight);
            case "outage" -> goal.outageCost(weight);
            default -> {
                if (!overload.matches() && term.startsWith("overload:")) {
                    throw Description.refusal("the term \"" + term
                            + "\" needs a measure and a percentage from 0 to 100," + " such as overload:memory:85");
                } else if (!overload.matches()) {
                    throw Description.refusal("there is no term \"" + term + "\"; weigh balance:MEASURE,"
                            + " overload:MEASURE:PERCENT, apart, apart:ATTRIBUTE, spreads, affinities, node, move, size"
                            + " or outage");
                }
                goal.overload(overload.group(1), Integer.parseInt(overload.group(2)) / 100.0, weight);
            }
        }
    }

    static JobKey jobOf(Description body) {
        if (body.text("JobID").isEmpty()) {
            throw Description.refusal("JobID is missing; name the job");
        }
        String namespace = body.text("Namespace");
        return new JobKey(namespace.isEmpty() ? Namespace.DEFAULT : namespace, body.text("JobID"));
    }

    private static Job submitted(JobKey key, StateView view) {
        JobVersion job = view.job(key);
        if (job == null || job.stopped()) {
            throw Description.refusal("the goal room needs a job that waits; submit job \"" + key.id() + "\" first");
        }
        return job.spec();
    }
}
