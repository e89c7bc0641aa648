/**
 * How does a thread read a long HTTP response? As a stream that blocks, can be interrupted, and holds little in memory;
 * through the proxies that the environment names. What the bytes mean is not known here.
 */
@NullMarked
package dev.steppe.download;

import org.jspecify.annotations.NullMarked;
