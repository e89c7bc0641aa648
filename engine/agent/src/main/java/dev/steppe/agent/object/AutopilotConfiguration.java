package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.steppe.keyvalue.AutopilotConfig;
import dev.steppe.state.StateView;

/** The rules by which the health of servers is judged. */
@Schema("AutopilotConfiguration")
public record AutopilotConfiguration(
        String lastContactThreshold,
        String serverStabilizationTime,
        int maxTrailingLogs,
        int minQuorum,
        boolean cleanupDeadServers,
        boolean enableRedundancyZones,
        boolean disableUpgradeMigration,
        boolean enableCustomUpgrades,
        @JsonUnwrapped Indexes indexes) {
    public static AutopilotConfiguration of(StateView view) {
        AutopilotConfig config = AutopilotConfig.of(view);
        return new AutopilotConfiguration(
                config.silentMax(),
                config.stabilization(),
                config.missingMaxCount(),
                config.votersMinCount(),
                config.removesDead(),
                config.unsupported().redundancyZones(),
                config.unsupported().noUpgradeMigration(),
                config.unsupported().customUpgrades(),
                Indexes.of(AutopilotConfig.TABLE.stored(view, "")));
    }
}
