/**
 * Which worker serves a node, and what may that node start? The rows of sessions, their commands, and the rules that
 * workers share with clients ({@code engine/docs/embed/workers.md}).
 *
 * <p>The rows are part of the state, so only the apply agent writes them, through {@code fsm}. Not here: serving a
 * worker's call ({@code server}), and the worker's own side ({@code api}).
 */
@NullMarked
package dev.steppe.worker;

import org.jspecify.annotations.NullMarked;
