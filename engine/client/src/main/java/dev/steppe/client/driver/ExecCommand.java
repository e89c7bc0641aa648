package dev.steppe.client.driver;

import java.util.List;

/**
 * A command to run beside a task.
 *
 * @param words the program and its arguments
 * @param hasTerminal whether it runs in a terminal, as an interactive shell wants it; all its output is then one stream
 */
public record ExecCommand(List<String> words, boolean hasTerminal) {
    /** Takes a copy; refuses an empty command. */
    public ExecCommand {
        words = List.copyOf(words);
        if (words.isEmpty() || words.get(0).isEmpty()) {
            throw new IllegalArgumentException("a command needs a program");
        }
    }
}
