package dev.steppe.agent.routes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiQueue;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.jobspec.Times;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.TimeLimitSettings;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.stream.Stream;

/**
 * The settings of the queue as fields of the scheduler configuration, of a node pool and of a namespace. Nomad's
 * commands drop fields that they do not know, so a request without the field leaves the setting as it is.
 */
final class QueueSettingsJson {
    static final String RESERVATION = "Reservation";
    static final String WEIGHT = "Weight";
    static final Field RESERVATION_FIELD = Field.object(RESERVATION, Field.text("After"), Field.flag("ByPriority"));

    private static final String POLICY = "QueuePolicy";
    private static final String SMALL_FIRST = "SmallFirst";
    private static final String SHARE_HALF_LIFE = "ShareHalfLife";
    static final Field POLICY_FIELD = Field.object(POLICY, Field.text(SMALL_FIRST), Field.text(SHARE_HALF_LIFE));

    private static final String TIME_LIMITS = "TimeLimits";
    private static final String DEFAULT = "Default";
    private static final String MAX = "Max";
    static final Field TIME_LIMITS_FIELD = Field.object(TIME_LIMITS, Field.text(DEFAULT), Field.text(MAX));

    private QueueSettingsJson() {}

    /** The writes for the region's settings that {@code body} names. */
    static List<Write> ofRegion(JsonNode body, StateView view) {
        return Stream.of(reservationOf(body, view), policyOf(body, view), timeLimitsOf(body, view))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Write> timeLimitsOf(JsonNode body, StateView view) {
        TimeLimitPolicy stored = TimeLimitSettings.in(view, "");
        TimeLimitPolicy policy = readTimeLimits(body, stored);
        return policy.equals(stored)
                ? List.of()
                : atLevelOfTimeLimits(TimeLimitSettings.OF_REGION.put("", policy, Command.ANY_INDEX), view);
    }

    /** A time that {@code body} omits is that of {@code otherwise}. */
    private static TimeLimitPolicy readTimeLimits(JsonNode body, TimeLimitPolicy otherwise) {
        long defaultMs = timeMsOf(body, TIME_LIMITS, DEFAULT, otherwise.defaultLimitMs());
        long maxMs = timeMsOf(body, TIME_LIMITS, MAX, otherwise.maxLimitMs());
        if (maxMs != 0 && defaultMs > maxMs) {
            throw Description.refusal(TIME_LIMITS + "." + DEFAULT + " (" + ApiQueue.duration(defaultMs)
                    + ") must not be above " + TIME_LIMITS + "." + MAX + " (" + ApiQueue.duration(maxMs) + ")");
        }
        return TimeLimitPolicy.ofMillis(defaultMs, maxMs);
    }

    private static List<Write> atLevelOfTimeLimits(Write write, StateView view) {
        if (!view.follows(ApplyRule.POOLS_LIMIT_TIME)) {
            throw Description.refusal(
                    TIME_LIMITS + " need all servers of the region at this release, without max_level:"
                            + " upgrade the others, then try again");
        }
        return List.of(write);
    }

    private static List<Write> policyOf(JsonNode body, StateView view) {
        if (!body.hasNonNull(POLICY)) {
            return List.of();
        }
        QueuePolicy stored = QueueSettings.of(view).policy();
        QueuePolicy policy = QueuePolicy.ofMillis(
                timeMsOf(body, POLICY, SMALL_FIRST, stored.smallFirstMs()),
                timeMsOf(body, POLICY, SHARE_HALF_LIFE, stored.shareHalfLifeMs()));
        if (view.follows(ApplyRule.QUEUE_HAS_A_POLICY)) {
            return List.of(QueueSettings.POLICY.put("", policy, Command.ANY_INDEX));
        } else if (policy.equals(QueuePolicy.NONE)) {
            return List.of();
        }
        throw Description.refusal(POLICY + " needs all servers of the region at this release, without max_level:"
                + " upgrade the others, then try again");
    }

    private static long timeMsOf(JsonNode body, String object, String field, long storedMs) {
        JsonNode policy = body.path(object);
        if (!policy.hasNonNull(field)) {
            return storedMs;
        }
        String text = policy.path(field).asText();
        long timeMs = text.equals(ApiQueue.Policy.OFF) ? 0 : Times.durationMs(text);
        if (timeMs < 0 || timeMs > QueuePolicy.TIME_MAX_MS) {
            throw Description.refusal(object + "." + field + " must be a duration such as 24h, of at most 8760h, or "
                    + ApiQueue.Policy.OFF);
        }
        return timeMs;
    }

    private static List<Write> reservationOf(JsonNode body, StateView view) {
        if (!body.hasNonNull(RESERVATION)) {
            return List.of();
        }
        ReservationConfig config = read(body.path(RESERVATION));
        return config.equals(ReservationConfig.OFF) && !view.follows(ApplyRule.QUEUE_HAS_SETTINGS)
                ? List.of()
                : atLevel(QueueSettings.OF_REGION.put("", config, Command.ANY_INDEX), view);
    }

    /** The writes for a pool's settings in {@code body}; with null, the pool follows the region again. */
    static List<Write> ofPool(String pool, JsonNode body, StateView view) {
        return Stream.concat(reservationOf(pool, body, view).stream(), timeLimitsOf(pool, body, view).stream())
                .toList();
    }

    /** The deletion of all settings of the pool. */
    static List<Write> ofDeletedPool(String pool, StateView view) {
        return Stream.concat(
                        removal(QueueSettings.OF_POOLS, pool, view).stream(), withoutTimeLimits(pool, view).stream())
                .toList();
    }

    private static List<Write> timeLimitsOf(String pool, JsonNode body, StateView view) {
        if (body.hasNonNull(TIME_LIMITS)) {
            TimeLimitPolicy policy = readTimeLimits(body, TimeLimitPolicy.NONE);
            return atLevelOfTimeLimits(TimeLimitSettings.OF_POOLS.put(pool, policy, Command.ANY_INDEX), view);
        }
        return body.has(TIME_LIMITS) ? withoutTimeLimits(pool, view) : List.of();
    }

    private static List<Write> withoutTimeLimits(String pool, StateView view) {
        return view.follows(ApplyRule.POOLS_LIMIT_TIME)
                ? List.of(TimeLimitSettings.OF_POOLS.delete(pool, Command.ANY_INDEX))
                : List.of();
    }

    private static List<Write> reservationOf(String pool, JsonNode body, StateView view) {
        if (body.hasNonNull(RESERVATION)) {
            return atLevel(QueueSettings.OF_POOLS.put(pool, read(body.path(RESERVATION)), Command.ANY_INDEX), view);
        }
        return body.has(RESERVATION) ? removal(QueueSettings.OF_POOLS, pool, view) : List.of();
    }

    /** The write for a namespace's weight in {@code body}; 0 removes the weight. */
    static List<Write> ofNamespace(String namespace, JsonNode body, StateView view) {
        if (!body.hasNonNull(WEIGHT)) {
            return List.of();
        }
        JsonNode weight = body.path(WEIGHT);
        if (!weight.canConvertToInt() || weight.asInt() < 0 || weight.asInt() > QueueSettings.WEIGHT_MAX) {
            throw Description.refusal(WEIGHT + " must be 1 to " + QueueSettings.WEIGHT_MAX + ", or 0 for none");
        }
        return weight.asInt() == 0
                ? removal(QueueSettings.WEIGHTS, namespace, view)
                : atLevel(QueueSettings.WEIGHTS.put(namespace, weight.asInt(), Command.ANY_INDEX), view);
    }

    /** The deletion of a row, if it may exist. */
    static List<Write> removal(KeyValueTable<String, ?> table, String key, StateView view) {
        return view.follows(ApplyRule.QUEUE_HAS_SETTINGS) ? List.of(table.delete(key, Command.ANY_INDEX)) : List.of();
    }

    /** {@code first}, and then {@code others}. */
    static Command.WriteKeyValues together(Write first, List<Write> others) {
        return new Command.WriteKeyValues(
                Stream.concat(Stream.of(first), others.stream()).toList());
    }

    /** Unlike a policy, a reservation is replaced as a whole: released programs turn a half off by omitting it. */
    static List<String> warningsOf(JsonNode body) {
        JsonNode reservation = body.path(RESERVATION);
        if (!reservation.isObject()) {
            return List.of();
        }
        return Stream.of("After", "ByPriority")
                .filter(field -> !reservation.hasNonNull(field))
                .map(field -> RESERVATION + "." + field + " is missing, so it is turned off: send both fields")
                .toList();
    }

    private static ReservationConfig read(JsonNode json) {
        String after = json.path("After").asText("");
        boolean isNever = after.isEmpty() || after.equals(ApiQueue.Reservation.NEVER);
        long afterMs = isNever ? ReservationConfig.NEVER : Times.durationMs(after);
        if (!isNever && (afterMs < 0 || afterMs > ReservationConfig.AFTER_MAX_MS)) {
            throw Description.refusal(RESERVATION + ".After must be a duration such as 10m, of at most 8760h, or "
                    + ApiQueue.Reservation.NEVER);
        }
        return new ReservationConfig(afterMs, json.path("ByPriority").asBoolean());
    }

    private static List<Write> atLevel(Write write, StateView view) {
        if (!view.follows(ApplyRule.QUEUE_HAS_SETTINGS)) {
            throw Description.refusal("reservations and weights need all servers of the region at this release:"
                    + " upgrade the others, then try again");
        }
        return List.of(write);
    }
}
