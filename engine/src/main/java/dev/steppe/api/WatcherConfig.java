package dev.steppe.api;

import dev.steppe.base.Required;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Which rollout watcher a server runs. All servers of a region should choose the same one.
 *
 * @param name the {@code RolloutWatcherProvider.name()} of a provider on the class path; empty = {@code multiregion},
 *     or the only provider if that one is absent
 * @param settings passed to the provider, uninterpreted
 */
public record WatcherConfig(String name, SortedMap<String, String> settings) {
    /** The default watcher with its default settings. */
    public static final WatcherConfig DEFAULT = named("");

    /** Refuses null; takes an ordered copy. */
    public WatcherConfig {
        Required.value("name", name);
        settings = Collections.unmodifiableSortedMap(new TreeMap<>(Required.value("settings", settings)));
    }

    /** The watcher {@code name} without settings. */
    public static WatcherConfig named(String name) {
        return new WatcherConfig(name, new TreeMap<>());
    }

    /** A copy with other settings. */
    public WatcherConfig withSettings(Map<String, String> newSettings) {
        return new WatcherConfig(name, new TreeMap<>(Required.value("settings", newSettings)));
    }
}
