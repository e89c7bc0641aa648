package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.api.WatcherConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.multiregion.MultiregionWatcherProvider;
import dev.steppe.region.spi.RolloutWatcher;
import dev.steppe.region.spi.RolloutWatcherProvider;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

final class WatcherProvidersTest {
    private static final RolloutWatcherProvider BUILT_IN = new MultiregionWatcherProvider();
    private static final RolloutWatcherProvider FREEZE = new Own("freeze", RolloutWatcherProvider.SPI_VERSION);
    private static final RolloutWatcherProvider WAVES = new Own("waves", RolloutWatcherProvider.SPI_VERSION);

    private record Own(String name, int spiVersion) implements RolloutWatcherProvider {
        @Override
        public RolloutWatcher create(Map<String, String> settings) {
            return BUILT_IN.create(settings);
        }
    }

    private static String refusal(Executable opening) {
        return String.valueOf(assertThrows(OperatingFault.class, opening).getMessage());
    }

    @Test
    void choosesByName() throws Exception {
        assertSame(FREEZE, WatcherProviders.choose(List.of(BUILT_IN, FREEZE, WAVES), "freeze"));
    }

    @Test
    void takesTheBuiltInOrTheOnlyWatcherWithoutAName() throws Exception {
        assertSame(BUILT_IN, WatcherProviders.choose(List.of(FREEZE, BUILT_IN), ""));
        assertSame(FREEZE, WatcherProviders.choose(List.of(FREEZE), ""));
        assertNull(WatcherProviders.choose(List.of(), ""));
    }

    @Test
    void refusesToGuess() {
        assertEquals(
                "the class path has the rollout watchers [freeze, waves]: choose one by name in the configuration",
                refusal(() -> WatcherProviders.choose(List.of(WAVES, FREEZE), "")));
        String twice = refusal(() -> WatcherProviders.choose(List.of(FREEZE, FREEZE), "freeze"));
        assertTrue(twice.startsWith("2 rollout watchers on the class path are called \"freeze\""), twice);
    }

    @Test
    void refusesAWatcherOfALaterInterfaceOnlyIfItIsChosen() throws Exception {
        List<RolloutWatcherProvider> providers =
                List.of(BUILT_IN, new Own("later", RolloutWatcherProvider.SPI_VERSION + 1));
        assertSame(BUILT_IN, WatcherProviders.choose(providers, ""));
        assertTrue(refusal(() -> WatcherProviders.choose(providers, "later")).contains("was made for version"));
    }

    @Test
    void anEngineRefusesAnUnknownNameOrSettingAndFreesItsDirectory(@TempDir Path directory) throws Exception {
        EngineConfig config = EngineConfig.builder().directory(directory).build();
        assertEquals(
                "the rollout watcher \"freeze\" is not on the class path, which has [multiregion]: add its jar, or"
                        + " correct the name",
                refusal(() -> Engine.open(config.toBuilder()
                        .watcher(WatcherConfig.named("freeze"))
                        .threads(EngineThreads.INVOKED)
                        .build())));
        WatcherConfig builtIn = WatcherConfig.named("multiregion");
        String setting = refusal(() -> Engine.open(config.toBuilder()
                .watcher(builtIn.withSettings(Map.of("tock", "1")))
                .build()));
        assertTrue(setting.contains("refuses its settings") && setting.contains("'tock'"), setting);
        Engine.open(config.toBuilder()
                        .watcher(builtIn.withSettings(Map.of("tickMs", "1000")))
                        .build())
                .close();
    }
}
