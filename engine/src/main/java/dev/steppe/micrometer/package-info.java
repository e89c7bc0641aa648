/**
 * Offers the metrics of an embedded engine to Micrometer, under the names by which an agent offers them to Prometheus.
 *
 * <p>Only this package needs {@code io.micrometer:micrometer-core}, an optional dependency, and no other package uses
 * it. The numbers themselves are measured in {@code metrics} and named in {@code server}.
 */
@Api
@NullMarked
package dev.steppe.micrometer;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
