package dev.steppe.sim.region;

import dev.steppe.leader.AgentWiring;
import dev.steppe.multiregion.MultiregionWatcherProvider;
import dev.steppe.region.spi.RolloutWatcherProvider;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rollout watcher of the simulated servers.
 *
 * @param foreign a watcher of someone else, which may roll out in another order; null for the one of Steppe
 * @param settings of a foreign watcher
 */
record SimPlugin(@Nullable RolloutWatcherProvider foreign, SortedMap<String, String> settings) {
    /** The one of Steppe. */
    static final SimPlugin OWN = new SimPlugin(null, new TreeMap<>());

    /** Whether the rules about order, policies and removed regions are promised. */
    boolean isOwn() {
        return foreign == null;
    }

    RolloutWatcherProvider provider() {
        return foreign == null ? new MultiregionWatcherProvider() : foreign;
    }

    AgentWiring.Plugin create(Setting setting) {
        if (foreign != null) {
            return AgentWiring.Plugin.of(foreign, settings);
        }
        TreeMap<String, String> own = new TreeMap<>();
        own.put("stallMs", Long.toString(setting.stallMs()));
        own.put("onUnreadable", setting.failsUnread() ? "fail" : "stay");
        return AgentWiring.Plugin.of(provider(), own);
    }
}
