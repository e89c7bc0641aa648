package dev.steppe.server;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;

/** Opens lone engines whose random choices follow from a seed. */
public final class SeededEngines {
    private SeededEngines() {}

    public static Engine open(EngineConfig config, long seed) throws OperatingFault {
        return EmbeddedEngineProvider.open(
                config, EmbeddedEngineProvider.worldOf(config).seeded(seed), null);
    }
}
