/**
 * How does a client run virtual machines? The driver {@code qemu} turns a task into a command of the emulator, and lets
 * the driver of isolated processes run it.
 *
 * <p>A guest and its arguments are input of a job: the emulator has no more rights than a task of {@code exec}.
 */
@NullMarked
package dev.steppe.client.qemu;

import org.jspecify.annotations.NullMarked;
