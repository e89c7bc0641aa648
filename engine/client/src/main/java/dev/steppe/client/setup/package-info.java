/**
 * What does a task get before it starts: which environment, network and rendered templates?
 *
 * <p>One worker at a time uses an instance. Nothing here knows the runner of a task, so servers apply the same rules
 * when they check a job ({@code client.jobcheck}). Not here: when a task is set up and its templates are rendered again
 * ({@code client}), and the language of templates ({@code client.template}).
 */
@NullMarked
package dev.steppe.client.setup;

import org.jspecify.annotations.NullMarked;
