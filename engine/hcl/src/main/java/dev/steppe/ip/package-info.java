/**
 * Which IP address is meant? Networks in CIDR notation, the addresses of this machine, and templates that select them.
 *
 * <p>No state. Not here: sockets and name resolution.
 */
@NullMarked
package dev.steppe.ip;

import org.jspecify.annotations.NullMarked;
