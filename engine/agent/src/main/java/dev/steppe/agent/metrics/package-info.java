/**
 * What {@code /v1/metrics} contains, and its text for Prometheus. Everything here runs during a scrape and keeps no
 * state: the numbers belong to the server, the client, the HTTP server and the JVM. {@code metrics.txt} lists every
 * name with its meaning.
 */
@NullMarked
package dev.steppe.agent.metrics;

import org.jspecify.annotations.NullMarked;
