package dev.steppe.console;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The terminal of this process, driven by the program {@code stty}. While it is raw, each key goes to the reader of
 * standard input at once, also those that would end this process.
 */
public final class Terminal implements AutoCloseable {
    private final String settings;
    private final Thread atExit = new Thread(this::restore, "steppe-terminal");

    private Terminal(String settings) {
        this.settings = settings;
    }

    /** Whether standard input and standard output are a terminal. */
    public static boolean isPresent() throws InterruptedException {
        try {
            return new ProcessBuilder("sh", "-c", "test -t 0 && test -t 1")
                            .inheritIO()
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException noShell) {
            return false;
        }
    }

    /** Whether standard error is a terminal. */
    public static boolean isOnStandardError() {
        try {
            return new ProcessBuilder("sh", "-c", "test -t 2")
                            .inheritIO()
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException noShell) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Makes the terminal raw until this is closed, or the process ends. */
    public static Terminal raw() throws IOException {
        Terminal terminal = new Terminal(stty("-g"));
        Runtime.getRuntime().addShutdownHook(terminal.atExit);
        stty("raw", "-echo");
        return terminal;
    }

    /** Its size as {@code ROWS COLUMNS}; empty if that is unknown. */
    public static String size() {
        try {
            return stty("size");
        } catch (IOException unknown) {
            return "";
        }
    }

    private static String stty(String... words) throws IOException {
        List<String> command = new java.util.ArrayList<>(List.of("stty"));
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command)
                .redirectInput(Redirect.INHERIT)
                .redirectError(Redirect.DISCARD)
                .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    private void restore() {
        try {
            stty(settings);
        } catch (IOException gone) {
            System.getLogger("dev.steppe").log(System.Logger.Level.DEBUG, "the terminal stays as it is", gone);
        }
    }

    @Override
    public void close() {
        restore();
        Runtime.getRuntime().removeShutdownHook(atExit);
    }
}
