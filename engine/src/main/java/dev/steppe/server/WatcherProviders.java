package dev.steppe.server;

import dev.steppe.base.OperatingFault;
import dev.steppe.region.spi.RolloutWatcherProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/** Chooses the provider of a server's rollout watcher among those on the class path. */
final class WatcherProviders {
    private static final System.Logger LOG = System.getLogger("dev.steppe");
    /**
     * The name of the default plugin. It is spelled out, because the server also runs without that plugin's classes.
     */
    private static final String DEFAULT_NAME = "multiregion";

    private WatcherProviders() {}

    /** All providers on the class path of the engine. */
    static List<RolloutWatcherProvider> installed() throws OperatingFault {
        List<RolloutWatcherProvider> providers = new ArrayList<>();
        try {
            ServiceLoader.load(RolloutWatcherProvider.class, WatcherProviders.class.getClassLoader())
                    .forEach(providers::add);
        } catch (ServiceConfigurationError | LinkageError broken) {
            throw new OperatingFault(
                    "a rollout watcher cannot be loaded: " + broken.getMessage()
                            + "; repair its jar, or remove it from the class path",
                    broken);
        }
        return providers;
    }

    /**
     * The provider called {@code name}. For an empty name: the only provider, else the default one; null if there is no
     * provider at all.
     */
    static @Nullable RolloutWatcherProvider choose(List<RolloutWatcherProvider> providers, String name)
            throws OperatingFault {
        if (!name.isEmpty()) {
            return named(providers, name);
        }
        if (providers.size() <= 1) {
            return providers.isEmpty() ? null : supported(providers.get(0));
        }
        List<String> names = names(providers);
        if (!names.contains(DEFAULT_NAME)) {
            throw new OperatingFault(
                    "the class path has the rollout watchers " + names + ": choose one by name in the configuration");
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "the class path has the rollout watchers " + names + " and the configuration names none: using "
                        + DEFAULT_NAME);
        return named(providers, DEFAULT_NAME);
    }

    private static RolloutWatcherProvider named(List<RolloutWatcherProvider> providers, String name)
            throws OperatingFault {
        List<RolloutWatcherProvider> matches = providers.stream()
                .filter(provider -> name.equals(provider.name()))
                .toList();
        if (matches.isEmpty()) {
            throw new OperatingFault("the rollout watcher \"" + name + "\" is not on the class path, which has "
                    + names(providers) + ": add its jar, or correct the name");
        }
        if (matches.size() > 1) {
            throw new OperatingFault(matches.size() + " rollout watchers on the class path are called \"" + name
                    + "\": keep one of "
                    + matches.stream()
                            .map(provider -> provider.getClass().getName())
                            .toList());
        }
        return supported(matches.get(0));
    }

    private static RolloutWatcherProvider supported(RolloutWatcherProvider provider) throws OperatingFault {
        if (provider.spiVersion() > RolloutWatcherProvider.SPI_VERSION) {
            throw new OperatingFault("the rollout watcher " + provider.name() + " was made for version "
                    + provider.spiVersion() + " of the interface, this server has " + RolloutWatcherProvider.SPI_VERSION
                    + ": use one that was made for it");
        }
        return provider;
    }

    private static List<String> names(List<RolloutWatcherProvider> providers) {
        return providers.stream()
                .map(provider -> String.valueOf(provider.name()))
                .sorted()
                .toList();
    }
}
