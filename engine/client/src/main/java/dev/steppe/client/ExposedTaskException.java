package dev.steppe.client;

import dev.steppe.base.Internal;

/** A command must not see the machine, but its task runs without isolation. */
@Internal
public final class ExposedTaskException extends Exception {
    ExposedTaskException() {
        super("the task was started without isolation");
    }
}
