package dev.steppe.console;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a command writes its results: standard output and files. A {@link PrintWriter} swallows errors such as a full
 * disk, so each stream here keeps its first error, and {@link #loss} reports it when the command has ended. Owned by
 * the main thread.
 */
public final class Outputs {
    private static final Path STANDARD_OUTPUT = Path.of("/dev/fd/1");
    private static final int FILE_TYPE = 0xF000; // of a Unix mode
    private static final int PIPE = 0x1000;
    private static final int SOCKET = 0xC000;

    private final Output standard = new Output("standard output", new FileOutputStream(FileDescriptor.out));
    private final PrintWriter printer = new PrintWriter(new OutputStreamWriter(standard, charset()), true);
    private final PrintWriter errorPrinter = new PrintWriter(new OutputStreamWriter(System.err, charset()), true);
    private final List<Output> files = new ArrayList<>();

    /** Results that were not written. */
    sealed interface Loss {
        /** The reader of standard output stopped before its end, as {@code head} does. */
        record Unread() implements Loss {}

        /** Some results could not be written; {@code message} says which and what to do. */
        record Unwritten(String message) implements Loss {}
    }

    /** A stream that keeps its first error. */
    private static final class Output extends OutputStream {
        private final String name;
        private final OutputStream target;
        private @Nullable IOException fault;

        Output(String name, OutputStream target) {
            this.name = name;
            this.target = target;
        }

        private interface Step {
            void run() throws IOException;
        }

        private void attempt(Step step) throws IOException {
            try {
                step.run();
            } catch (IOException e) {
                fault = fault == null ? e : fault;
                throw e;
            }
        }

        @Override
        public void write(int b) throws IOException {
            attempt(() -> target.write(b));
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            attempt(() -> target.write(bytes, offset, length));
        }

        @Override
        public void flush() throws IOException {
            attempt(target::flush);
        }

        @Override
        public void close() throws IOException {
            attempt(target::close);
        }
    }

    /** A writer to standard output. */
    PrintWriter toStandardOutput() {
        return printer;
    }

    /** A writer to standard error; its own errors cannot be reported anywhere. */
    PrintWriter toStandardError() {
        return errorPrinter;
    }

    /**
     * Where {@code writer} prints to, for bytes of others that must arrive as they are. If it is not one of these, the
     * bytes are read as UTF-8.
     */
    OutputStream bytes(PrintWriter writer) {
        writer.flush();
        return writer == printer ? standard : writer == errorPrinter ? System.err : new DecodedStream(writer);
    }

    /** The terminal's character set; UTF-8 if there is no terminal, or if the locale supports only ASCII. */
    private static Charset charset() {
        String name = System.getProperty("stdout.encoding", System.getProperty("sun.stdout.encoding", "UTF-8"));
        Charset charset = Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.UTF_8;
        return charset.equals(StandardCharsets.US_ASCII) ? StandardCharsets.UTF_8 : charset;
    }

    /** Overwrites a file, in UTF-8 and unbuffered. Later errors are reported at the end. */
    public OutputStream toFile(Path file) throws IOException {
        Output output = new Output(file.toString(), Files.newOutputStream(file));
        files.add(output);
        return output;
    }

    /**
     * The results that were not written; null if all were. Called once, after everything is written and closed.
     *
     * @param printed the writer that the command printed to, which may not be one of these
     */
    @Nullable
    Loss loss(PrintWriter printed) {
        List<String> names = new ArrayList<>();
        String reason = "";
        boolean isPrinted = !printed.checkError();
        if (!isPrinted) {
            names.add(standard.name);
            reason = standard.fault == null ? "" : standard.fault.getMessage();
        }
        for (Output file : files) {
            if (file.fault != null) {
                names.add(file.name);
                reason = file.fault.getMessage();
            }
        }
        if (names.isEmpty()) {
            return null;
        }
        if (names.size() == 1 && standard.fault != null && isPipe()) {
            return new Loss.Unread();
        }
        return new Loss.Unwritten("could not write all of " + String.join(" and ", names)
                + (reason == null || reason.isEmpty() ? "" : " (" + reason + ")")
                + ": free space or name another place, and run the command again");
    }

    /**
     * Whether standard output is a pipe, on which a write fails only if the reader has closed it. Error messages cannot
     * tell, since they depend on the locale.
     */
    private static boolean isPipe() {
        try {
            int type = (int) Files.getAttribute(STANDARD_OUTPUT, "unix:mode") & FILE_TYPE;
            return type == PIPE || type == SOCKET;
        } catch (IOException | RuntimeException unknown) {
            return false;
        }
    }
}
