package dev.steppe.leader;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** What Steppe logs as warnings on the calling thread. */
public final class Warnings {
    private Warnings() {}

    /** The messages that are logged while {@code action} runs. */
    public static List<String> of(Runnable action) {
        List<String> messages = new ArrayList<>();
        Thread caller = Thread.currentThread();
        Logger logger = Logger.getLogger("dev.steppe");
        Filter former = logger.getFilter();
        logger.setFilter(line -> {
            boolean isOwn = caller.equals(Thread.currentThread());
            if (isOwn && line.getLevel().equals(Level.WARNING)) {
                messages.add(new SimpleFormatter().formatMessage(line));
            }
            return !isOwn;
        });
        try {
            action.run();
        } finally {
            logger.setFilter(former);
        }
        return messages;
    }
}
