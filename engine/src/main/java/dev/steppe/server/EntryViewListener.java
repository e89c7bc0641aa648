package dev.steppe.server;

import dev.steppe.base.Internal;

/** A listener for which a server can publish a view after each command, instead of one after each batch. */
@Internal
public interface EntryViewListener extends ServerWorld.ViewListener {
    /** Whether the command that was just applied needs a view of its own. On the apply agent; must not throw. */
    boolean needsEveryEntry();
}
