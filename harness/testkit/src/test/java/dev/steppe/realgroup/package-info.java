/**
 * Can clients distinguish a real group under faults from a single machine that never fails?
 *
 * <p>{@link Group} runs production members in processes of their own, over TCP with mutual TLS and real files, with a
 * proxy between each two. {@link Client}s send requests, {@link FaultInjector} injects faults, and {@link History}
 * checks the responses. {@link Campaign} runs everything from a printed seed, which determines the faults, but not the
 * timing of processes, so a run cannot be repeated exactly. Not here: power loss and failing disks ({@code sim}, and
 * tests of raft-log).
 */
package dev.steppe.realgroup;
