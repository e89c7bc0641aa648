package dev.steppe.agent.log;

import java.io.PrintStream;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.jspecify.annotations.Nullable;

/** The log of this process. Standard error shows it from a level on, and readers follow it from levels of their own. */
public final class AgentLog {
    /** The parent of every logger of Steppe; held, since the JDK forgets loggers that nobody holds. */
    private static final Logger ALL = Logger.getLogger("dev.steppe");

    private static final List<Reader> READERS = new CopyOnWriteArrayList<>();
    private static final ThreadLocal<Boolean> IS_MUTED = ThreadLocal.withInitial(() -> false);
    private static final ThreadLocal<@Nullable AtomicBoolean> IS_FAMILY_MUTED = new InheritableThreadLocal<>();
    private static final int STACK_LINES_MAX = 30;
    private static @Nullable Reader shown;

    private AgentLog() {}

    /** The level that {@code word} names, such as {@code info} or {@code WARN}; null if it names none. */
    public static @Nullable Level level(String word) {
        return switch (word.toUpperCase(Locale.ROOT)) {
            case "TRACE" -> Level.TRACE;
            case "DEBUG" -> Level.DEBUG;
            case "INFO" -> Level.INFO;
            case "WARN", "WARNING" -> Level.WARNING;
            case "ERROR", "ERR" -> Level.ERROR;
            default -> null;
        };
    }

    /** From now on, {@code target} shows what is at least as severe as {@code least}, and nothing else does. */
    public static synchronized void show(Level least, PrintStream target) {
        Reader before = shown;
        Reader next = new Reader(least, line -> target.println(line.text()));
        shown = next;
        add(next);
        if (before != null) {
            remove(before);
        }
        ALL.setUseParentHandlers(false);
    }

    /**
     * From now on, passes lines that are at least as severe as {@code least} to {@code reader}, on the thread that logs
     * them: it must be quick, and must not log. Returns what ends that.
     */
    public static synchronized Runnable follow(Level least, Consumer<LogLine> reader) {
        Reader added = new Reader(least, reader);
        add(added);
        return () -> remove(added);
    }

    /** Drops the lines of the calling thread from now on, or ends that. */
    public static void mute(boolean isMuted) {
        IS_MUTED.set(isMuted);
    }

    /**
     * Drops the lines of the calling thread, and of all threads that descend from it, until the result is run. A thread
     * that the whole process shares may be among them, so the caller must run it.
     */
    public static Runnable muteFamily() {
        AtomicBoolean isMuted = new AtomicBoolean(true);
        IS_FAMILY_MUTED.set(isMuted);
        return () -> isMuted.set(false);
    }

    /** The workers of the common pool serve everybody, whichever thread has started them. */
    private static boolean isMuted() {
        AtomicBoolean ofFamily = ForkJoinTask.inForkJoinPool() ? null : IS_FAMILY_MUTED.get();
        return IS_MUTED.get() || (ofFamily != null && ofFamily.get());
    }

    private static synchronized void add(Reader reader) {
        READERS.add(reader);
        ALL.addHandler(reader);
        adjust();
    }

    private static synchronized void remove(Reader reader) {
        READERS.remove(reader);
        ALL.removeHandler(reader);
        adjust();
    }

    /** The loggers create no more lines than somebody reads. */
    private static void adjust() {
        int least = Level.INFO.getSeverity();
        for (Reader reader : READERS) {
            least = Math.min(least, reader.least.getSeverity());
        }
        ALL.setLevel(
                least <= Level.TRACE.getSeverity()
                        ? java.util.logging.Level.ALL
                        : least <= Level.DEBUG.getSeverity()
                                ? java.util.logging.Level.FINE
                                : java.util.logging.Level.INFO);
    }

    private static LogLine lineOf(LogRecord entry, Level level) {
        String name = String.valueOf(entry.getLoggerName());
        String source = name.equals(ALL.getName()) ? "agent" : name.substring(name.lastIndexOf('.') + 1);
        StringBuilder message = new StringBuilder(plain(new SimpleFormatter().formatMessage(entry)));
        Throwable cause = entry.getThrown();
        if (cause != null) {
            message.append(": ").append(plain(cause.toString()));
            StackTraceElement[] stack = cause.getStackTrace();
            for (int i = 0; i < Math.min(stack.length, STACK_LINES_MAX); i++) {
                message.append("\n    at ").append(plain(stack[i].toString()));
            }
        }
        String location = entry.getSourceClassName() + "." + entry.getSourceMethodName();
        return new LogLine(Instant.ofEpochMilli(entry.getMillis()), level, source, message.toString(), location);
    }

    /** What others wrote must not look like another line, nor steer a terminal. */
    private static String plain(String text) {
        StringBuilder plain = new StringBuilder(text.length());
        text.codePoints().forEach(codePoint -> {
            if (codePoint == '\n') {
                plain.append("\\n");
            } else if (Character.isISOControl(codePoint)) {
                plain.append(String.format(Locale.ROOT, "\\u%04x", codePoint));
            } else {
                plain.appendCodePoint(codePoint);
            }
        });
        return plain.toString();
    }

    private static Level levelOf(LogRecord entry) {
        int value = entry.getLevel().intValue();
        return value >= java.util.logging.Level.SEVERE.intValue()
                ? Level.ERROR
                : value >= java.util.logging.Level.WARNING.intValue()
                        ? Level.WARNING
                        : value >= java.util.logging.Level.INFO.intValue()
                                ? Level.INFO
                                : value >= java.util.logging.Level.FINE.intValue() ? Level.DEBUG : Level.TRACE;
    }

    /** Receives every line that the loggers create. */
    private static final class Reader extends Handler {
        private final Level least;
        private final Consumer<LogLine> lines;

        private Reader(Level least, Consumer<LogLine> lines) {
            this.least = least;
            this.lines = lines;
        }

        @Override
        public void publish(LogRecord entry) {
            Level level = levelOf(entry);
            if (level.getSeverity() >= least.getSeverity() && !isMuted()) {
                lines.accept(lineOf(entry, level));
            }
        }

        @Override
        public void flush() {
            // Every line is passed on at once.
        }

        @Override
        public void close() {
            // Nothing is open.
        }
    }
}
