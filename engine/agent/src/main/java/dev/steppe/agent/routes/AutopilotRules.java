package dev.steppe.agent.routes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.jobspec.Times;
import dev.steppe.keyvalue.AutopilotConfig;
import dev.steppe.state.StateView;
import java.util.List;

/** The autopilot configuration of a region, as the API reads it. */
record AutopilotRules(AutopilotConfig config) {
    private static final String CLEANUP = "CleanupDeadServers";
    private static final String SILENCE = "LastContactThreshold";
    private static final String MISSING = "MaxTrailingLogs";
    private static final String VOTERS = "MinQuorum";

    private static final String STABILIZATION = "ServerStabilizationTime";

    private static final String ZONES = "EnableRedundancyZones";
    private static final String NO_MIGRATION = "DisableUpgradeMigration";
    private static final String UPGRADES = "EnableCustomUpgrades";

    /** The fields of a request. */
    static final List<Field> FIELDS = List.of(
            Field.flag(CLEANUP),
            Field.any(SILENCE),
            Field.any(MISSING),
            Field.any(VOTERS),
            Field.any(STABILIZATION),
            Field.any(ZONES),
            Field.any(NO_MIGRATION),
            Field.any(UPGRADES),
            Field.computed("CreateIndex"),
            Field.computed("ModifyIndex"));

    static AutopilotRules of(StateView view) {
        return new AutopilotRules(AutopilotConfig.of(view));
    }

    /** The rules of a request; refuses what makes no sense. What is absent has its default. */
    static AutopilotRules of(JsonNode wanted) {
        AutopilotConfig defaults = AutopilotConfig.DEFAULT;
        AutopilotRules rules = new AutopilotRules(new AutopilotConfig(
                flag(wanted, CLEANUP),
                duration(wanted, SILENCE, defaults.silentMax()),
                number(wanted, MISSING, defaults.missingMaxCount()),
                number(wanted, VOTERS, defaults.votersMinCount()),
                duration(wanted, STABILIZATION, defaults.stabilization()),
                new AutopilotConfig.Unsupported(
                        flag(wanted, ZONES), flag(wanted, NO_MIGRATION), flag(wanted, UPGRADES))));
        if (rules.silentMaxMs() == 0) {
            throw Description.refusal(SILENCE + " must be 1ms at least");
        }
        return rules;
    }

    /** A server that was silent for longer is not healthy. */
    long silentMaxMs() {
        return Times.durationMs(config.silentMax());
    }

    /** Nor is a server that lacks more entries of the log. */
    long missingMax() {
        return config.missingMaxCount();
    }

    /** How long a new server receives the log before it votes. */
    long stabilizationMs() {
        return Times.durationMs(config.stabilization());
    }

    /**
     * Refuses these rules if they switch on what is not supported: all servers are equal, and operators replace them.
     * Clients send back what {@code before} has.
     */
    void refuseUnsupported(AutopilotRules before) {
        AutopilotConfig.Unsupported now = config.unsupported();
        AutopilotConfig.Unsupported old = before.config.unsupported();
        refuseIf(now.redundancyZones() && !old.redundancyZones(), ZONES);
        refuseIf(now.noUpgradeMigration() && !old.noUpgradeMigration(), NO_MIGRATION);
        refuseIf(now.customUpgrades() && !old.customUpgrades(), UPGRADES);
    }

    private static void refuseIf(boolean isSwitchedOn, String name) {
        if (isSwitchedOn) {
            throw Description.refusal(name + " is not supported: servers have no zones, and operators replace them");
        }
    }

    /** A number counts nanoseconds, as everywhere in this API. */
    private static String duration(JsonNode wanted, String name, String whenAbsent) {
        JsonNode value = wanted.path(name);
        String text = value.isIntegralNumber() ? value.asText() + "ns" : value.asText("");
        text = text.isEmpty() || value.isNull() ? whenAbsent : text;
        if (Times.durationMs(text) < 0) {
            throw Description.refusal(name + " must be a duration such as 200ms or 10s");
        }
        return text;
    }

    private static int number(JsonNode wanted, String name, int whenAbsent) {
        JsonNode value = wanted.path(name);
        boolean isAbsent = value.isMissingNode() || value.isNull();
        if (!isAbsent && (!value.canConvertToInt() || !value.isIntegralNumber() || value.asInt() < 0)) {
            throw Description.refusal(name + " must be a number from 0");
        }
        return isAbsent ? whenAbsent : value.asInt();
    }

    private static boolean flag(JsonNode wanted, String name) {
        JsonNode value = wanted.path(name);
        if (!value.isMissingNode() && !value.isNull() && !value.isBoolean()) {
            throw Description.refusal(name + " must be true or false");
        }
        return value.asBoolean();
    }

    /** Stores these rules, unless others were stored since {@code index}, at which the client read them. */
    Write write(StateView view, long index) {
        boolean isFirst = AutopilotConfig.TABLE.stored(view, "") == null && index == 1;
        return AutopilotConfig.TABLE.put("", config, isFirst ? 0 : index);
    }
}
