/**
 * What may a rollout watcher plugin see and request? Found by {@code ServiceLoader} (
 * {@link dev.steppe.region.spi.RolloutWatcherProvider}).
 *
 * <p>The plugin receives events with immutable values, and requests changes by intents, each answered once.
 * {@code region} validates every intent; the plugin has no access to keys, links, threads or the engine's state. These
 * types stay source and binary compatible within an SPI version.
 */
@Api
@NullMarked
package dev.steppe.region.spi;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
