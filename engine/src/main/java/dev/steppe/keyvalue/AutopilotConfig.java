package dev.steppe.keyvalue;

import dev.steppe.state.StateReads;

/**
 * The rules by which the servers of a region are judged, as operators set them.
 *
 * @param removesDead whether the leader removes servers that are gone
 * @param silentMax a server that was silent for longer is not healthy; a duration such as {@code 2s}
 * @param missingMaxCount a server that lacks more entries of the log is not healthy
 * @param votersMinCount the leader removes no voter from a region that would then have fewer
 * @param stabilization how long a new server receives the log before it votes; a duration
 */
public record AutopilotConfig(
        boolean removesDead,
        String silentMax,
        int missingMaxCount,
        int votersMinCount,
        String stabilization,
        Unsupported unsupported) {
    /** The configuration of a region without the row. */
    public static final AutopilotConfig DEFAULT =
            new AutopilotConfig(false, "2s", 10_000, 0, "0s", new Unsupported(false, false, false));

    /** One row, whose key is the empty text. */
    public static final KeyValueTable<String, AutopilotConfig> TABLE = new KeyValueTable<>(
            "operator/autopilot",
            KeyCodec.SINGLE,
            RowCodec.json(1, AutopilotConfig::fields, AutopilotConfig::of),
            KeyValueTable.Owner.none());

    /** Settings without an effect, which clients expect to read back: all servers are equal. */
    public record Unsupported(boolean redundancyZones, boolean noUpgradeMigration, boolean customUpgrades) {}

    /**
     * The configuration of a region.
     *
     * @throws UnreadableRow if its row cannot be decoded
     */
    public static AutopilotConfig of(StateReads state) {
        return TABLE.valueOr(state, "", DEFAULT);
    }

    private static AutopilotConfig of(JsonFields fields) {
        return new AutopilotConfig(
                fields.flag("CleanupDeadServers"),
                fields.text("LastContactThreshold"),
                fields.intNumber("MaxTrailingLogs"),
                fields.intNumber("MinQuorum"),
                fields.text("ServerStabilizationTime"),
                new Unsupported(
                        fields.flag("EnableRedundancyZones"),
                        fields.flag("DisableUpgradeMigration"),
                        fields.flag("EnableCustomUpgrades")));
    }

    private JsonFields fields() {
        return new JsonFields()
                .put("LastContactThreshold", silentMax)
                .put("ServerStabilizationTime", stabilization)
                .put("MaxTrailingLogs", missingMaxCount)
                .put("MinQuorum", votersMinCount)
                .put("CleanupDeadServers", removesDead)
                .put("EnableRedundancyZones", unsupported.redundancyZones())
                .put("DisableUpgradeMigration", unsupported.noUpgradeMigration())
                .put("EnableCustomUpgrades", unsupported.customUpgrades());
    }
}
