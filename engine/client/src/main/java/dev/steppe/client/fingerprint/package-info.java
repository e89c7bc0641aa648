/**
 * What machine is this? Reads processors, memory, disk, network and GPUs, as servers want to know them of a node.
 *
 * <p>{@link dev.steppe.client.fingerprint.NodeFingerprint} is the entry point. Holds no state. Not here: which drivers
 * work, which they say themselves.
 */
@NullMarked
package dev.steppe.client.fingerprint;

import org.jspecify.annotations.NullMarked;
