package dev.steppe.cli.tools;

import dev.steppe.console.OutputOptions;
import dev.steppe.console.ProcessSignals;
import dev.steppe.load.LoadSession;
import dev.steppe.load.RemoteSession;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Connects a run in a running region to the terminal. The first Ctrl-C cancels the run, which then removes its jobs and
 * nodes; the second ends the process.
 */
final class LoadConsole implements RemoteSession.Listener, AutoCloseable {
    static final int INTERRUPTED_EXIT_CODE = 130;

    /** {@code timeout} sends its one signal twice: to the process, and to the process group. */
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(1);

    private final LoadProgress progress;
    private final OutputOptions output;
    private volatile boolean isCancelled;
    private long cancelledNs = System.nanoTime() - REPEAT_NS;

    private LoadConsole(LoadProgress progress, OutputOptions output) {
        this.progress = progress;
        this.output = output;
    }

    /** From now on receives the signals. */
    static LoadConsole open(LoadProgress progress, OutputOptions output) {
        LoadConsole console = new LoadConsole(progress, output);
        ProcessSignals.on(List.of("INT", "TERM", "HUP"), console::onSignal);
        return console;
    }

    private synchronized void onSignal() {
        if (!isCancelled) {
            isCancelled = true;
            progress.close();
            output.warn("removing the jobs and nodes of the run; another Ctrl-C leaves them for --clean");
            cancelledNs = System.nanoTime();
        } else if (System.nanoTime() - cancelledNs >= REPEAT_NS) {
            Runtime.getRuntime().exit(INTERRUPTED_EXIT_CODE);
        }
    }

    @Override
    public void onProgress(LoadSession.Progress now) {
        progress.show(now);
    }

    @Override
    public void onWarning(String message) {
        progress.close();
        output.warn("warning: " + message);
    }

    @Override
    public boolean isCancelled() {
        return isCancelled;
    }

    /** From now on the first signal ends the process. */
    @Override
    public void close() {
        isCancelled = true;
        progress.close();
    }
}
