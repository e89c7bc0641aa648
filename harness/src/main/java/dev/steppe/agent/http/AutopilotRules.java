package dev.steppe.agent.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.json.Times;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.stream.Stream;

/**
 * The rules by which the servers of a region are judged, as operators set them.
 *
 * @param removesDead whether the leader removes servers that are gone
 * @param silentMaxMs a server that was silent for longer is not healthy
 * @param missingMax nor is one that lacks more entries of the log
 * @param votersMin a region never loses a server by itself if it had fewer voters then
 * @param json all members of the configuration, also those without an effect, without indexes
 */
record AutopilotRules(boolean removesDead, long silentMaxMs, long missingMax, int votersMin, ObjectNode json) {
    private static final String KEY = "operator/autopilot";
    private static final String CLEANUP = "CleanupDeadServers";
    private static final String SILENCE = "LastContactThreshold";
    private static final String MISSING = "MaxTrailingLogs";
    private static final String VOTERS = "MinQuorum";

    private static final String STABILIZATION = "ServerStabilizationTime";

    /** All servers are equal and are replaced by operators, so these cannot be switched on. */
    private static final List<String> UNSUPPORTED =
            List.of("EnableRedundancyZones", "DisableUpgradeMigration", "EnableCustomUpgrades");

    private static final List<String> FLAGS =
            Stream.concat(Stream.of(CLEANUP), UNSUPPORTED.stream()).toList();

    /** Of a request. */
    static final List<Field> FIELDS = List.of(
            Field.flag(CLEANUP),
            Field.any(SILENCE),
            Field.any(MISSING),
            Field.any(VOTERS),
            Field.any(STABILIZATION),
            Field.any("EnableRedundancyZones"),
            Field.any("DisableUpgradeMigration"),
            Field.any("EnableCustomUpgrades"),
            Field.computed("CreateIndex"),
            Field.computed("ModifyIndex"));

    static AutopilotRules of(StateView view) {
        return of(Description.stored(view.keyValue(KEY)));
    }

    /** The rules of a request or of a stored value; refuses what makes no sense. What is absent has its default. */
    static AutopilotRules of(JsonNode wanted) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        long silentMaxMs = duration(json, wanted, SILENCE, "2s");
        if (silentMaxMs == 0) {
            throw Description.refusal(SILENCE + " must be 1ms at least");
        }
        duration(json, wanted, STABILIZATION, "0s");
        long missingMax = number(json, wanted, MISSING, 10_000);
        long votersMin = number(json, wanted, VOTERS, 0);
        for (String name : FLAGS) {
            JsonNode value = wanted.path(name);
            if (!value.isMissingNode() && !value.isNull() && !value.isBoolean()) {
                throw Description.refusal(name + " must be true or false");
            }
            json.put(name, value.asBoolean());
        }
        return new AutopilotRules(json.path(CLEANUP).asBoolean(), silentMaxMs, missingMax, (int) votersMin, json);
    }

    /** Milliseconds; a number counts nanoseconds, as everywhere in this API. */
    private static long duration(ObjectNode json, JsonNode wanted, String name, String whenAbsent) {
        JsonNode value = wanted.path(name);
        String text = value.isIntegralNumber() ? value.asText() + "ns" : value.asText("");
        text = text.isEmpty() || value.isNull() ? whenAbsent : text;
        long ms = Times.durationMs(text);
        if (ms < 0) {
            throw Description.refusal(name + " must be a duration such as 200ms or 10s");
        }
        json.put(name, text);
        return ms;
    }

    private static long number(ObjectNode json, JsonNode wanted, String name, long whenAbsent) {
        JsonNode value = wanted.path(name);
        boolean isAbsent = value.isMissingNode() || value.isNull();
        if (!isAbsent && (!value.canConvertToInt() || !value.isIntegralNumber() || value.asInt() < 0)) {
            throw Description.refusal(name + " must be a number from 0");
        }
        long number = isAbsent ? whenAbsent : value.asInt();
        json.put(name, number);
        return number;
    }

    /** How long a new server receives the log before it votes. */
    long stabilizationMs() {
        return Times.durationMs(json.path(STABILIZATION).asText());
    }

    /** Refuses these rules if they switch on what is not supported. What {@code before} has is sent back by clients. */
    void refuseUnsupported(AutopilotRules before) {
        for (String name : UNSUPPORTED) {
            if (json.path(name).asBoolean() && !before.json.path(name).asBoolean()) {
                throw Description.refusal(
                        name + " is not supported: servers have no zones, and operators replace them");
            }
        }
    }

    /** The configuration as the API shows it. */
    static ObjectNode shown(StateView view) {
        KeyValue row = view.keyValue(KEY);
        return of(view).json()
                .put("CreateIndex", row == null ? 1 : row.createIndex())
                .put("ModifyIndex", row == null ? 1 : row.modifyIndex());
    }

    /** Stores these rules, unless others were stored since {@code index}, at which {@link #shown} read them. */
    Write write(StateView view, long index) {
        boolean isFirst = view.keyValue(KEY) == null && index == 1;
        return Write.put(KEY, Description.storable(json), isFirst ? 0 : index);
    }
}
