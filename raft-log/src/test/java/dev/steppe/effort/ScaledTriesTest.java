package dev.steppe.effort;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

final class ScaledTriesTest {
    private static final AtomicInteger TRY_COUNT = new AtomicInteger();

    /** Properties that only count their tries. */
    static final class Counting {
        @Property(tries = 4)
        @ScaledTries
        void scaled(@ForAll long seed) {
            TRY_COUNT.incrementAndGet();
        }

        @Property(tries = 100)
        void plain(@ForAll long seed) {
            TRY_COUNT.incrementAndGet();
        }
    }

    @Test
    void theTagEffortSelectsAPropertyWhoseTriesAreMultiplied() {
        Properties original = (Properties) System.getProperties().clone();
        System.setProperty("steppe.effort", "3");
        TRY_COUNT.set(0);
        try {
            LauncherFactory.create()
                    .execute(LauncherDiscoveryRequestBuilder.request()
                            .selectors(selectClass(Counting.class))
                            .filters(TagFilter.includeTags("effort"))
                            .build());
        } finally {
            System.setProperties(original);
        }
        assertEquals(3 * 4, TRY_COUNT.get());
    }
}
