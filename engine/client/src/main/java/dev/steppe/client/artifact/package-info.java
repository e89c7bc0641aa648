/**
 * How do files from elsewhere get into a task's directory? Downloads over HTTP and HTTPS with their checksums, and
 * clones by git. Nothing is written outside the task's directories, and no message shows a secret. Calls block, and an
 * interrupt ends them. Archives are read by {@code client.archive}.
 */
@NullMarked
package dev.steppe.client.artifact;

import org.jspecify.annotations.NullMarked;
