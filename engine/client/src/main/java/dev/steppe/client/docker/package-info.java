/**
 * How does a client run containers? The drivers {@code docker} and {@code podman}, which speak the Docker Engine API
 * over a Unix socket and differ in their options. They pull images, and remove those that they pulled.
 *
 * <p>The engine keeps the containers, so a driver needs few files of its own. One thread reads the output of all its
 * containers.
 */
@NullMarked
package dev.steppe.client.docker;

import org.jspecify.annotations.NullMarked;
