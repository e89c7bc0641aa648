/**
 * Carries the call of a worker over HTTP ({@code engine/docs/embed/protocol.md}): its JSON, the listener of an embedded
 * engine, and the client.
 *
 * <p>It keeps no state of sessions, and decides nothing about rights: {@code server} does both. Agents serve the same
 * JSON with their own HTTP server.
 */
@NullMarked
package dev.steppe.remote;

import org.jspecify.annotations.NullMarked;
