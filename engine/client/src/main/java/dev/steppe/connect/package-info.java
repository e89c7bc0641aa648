/**
 * How does an agent reach a server by its name? {@link dev.steppe.connect.Dialer} tries every address of the name, and
 * {@link dev.steppe.connect.HttpClients} has the one event loop of a client's HTTP requests. No protocol above HTTP is
 * known here.
 */
@NullMarked
package dev.steppe.connect;

import org.jspecify.annotations.NullMarked;
