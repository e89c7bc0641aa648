package dev.steppe.client.process;

import java.util.List;

/**
 * A command that sets up the surroundings of a task and ends by executing it. It starts as the client's user, in a
 * session of its own, in {@code /}, with {@link Programs#PATH} as its only variable. It writes one byte to file
 * descriptor 4 when the setup has succeeded, and closes that descriptor for the task. If it exits before, the last line
 * of its standard error explains why. Its exit code is the task's.
 *
 * @param words the first is an absolute path
 * @param mainDepth how often the youngest child must be taken to get from the command's process to the task's main
 *     process, which receives the signals; 0 if they are the same
 */
record EntryCommand(List<String> words, int mainDepth) {
    EntryCommand {
        words = List.copyOf(words);
    }
}
