package dev.steppe.bench.place;

import java.util.Collection;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs JMH for a program that prints the results itself. */
public final class JmhRuns {
    private JmhRuns() {}

    /** Prints nothing. The first benchmark that fails ends the run with its own error or message. */
    public static Collection<RunResult> run(Options options) {
        try {
            return new Runner(new OptionsBuilder()
                            .parent(options)
                            .shouldFailOnError(true)
                            .verbosity(VerboseMode.SILENT)
                            .build())
                    .run();
        } catch (RunnerException fault) {
            Throwable cause = fault.getCause() == null ? fault : fault.getCause();
            Throwable first = cause.getSuppressed().length == 0 ? cause : cause.getSuppressed()[0];
            if (first instanceof Error error) {
                throw error;
            }
            throw new IllegalStateException(first.getMessage(), fault);
        }
    }
}
