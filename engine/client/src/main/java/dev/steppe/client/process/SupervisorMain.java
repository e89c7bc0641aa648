package dev.steppe.client.process;

import com.sun.jna.Pointer;
import dev.steppe.client.driver.LogLimits;
import dev.steppe.client.files.ConfinedDirectory;
import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.LogFiles;
import dev.steppe.client.files.LogRotator;
import java.io.DataInputStream;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Sets up the process of a {@link Supervisor}. Only a {@link SupervisorLink} starts it. */
final class SupervisorMain {
    private static final int UMASK = 022;
    private static final long NATIVE_LIBRARY_BYTES = 1 << 20;

    private static final PrintStream CLIENT =
            new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);

    private SupervisorMain() {}

    /** The arguments are the version of the protocol, and directories for a temporary file. */
    public static void main(String[] arguments) throws IOException {
        // Another supervisor adopts the tasks of one that is gone, but not of one that has lost a thread.
        Thread.setDefaultUncaughtExceptionHandler((thread, fault) -> fail(fault.toString()));
        if (!arguments[0].equals(SupervisorProtocol.VERSION)) {
            fail("Steppe was replaced by another version while the agent ran; restart the agent");
        }
        chooseNativeDirectory(List.of(arguments).subList(1, arguments.length));
        detach();
        loadClasses();
        Supervisor supervisor =
                new Supervisor(SupervisorMain::send, () -> Runtime.getRuntime().halt(0));
        new Thread(() -> supervisor.serveRequests(new DataInputStream(System.in)), "requests").start();
        new Thread(supervisor::reapChildren, "exits").start();
        supervisor.copyOutput();
    }

    /** JNA unpacks its library there for a moment, which takes room and a mount without {@code noexec}. */
    private static void chooseNativeDirectory(List<String> candidates) {
        for (String candidate : candidates) {
            if (allowsLibraries(new File(candidate))) {
                System.setProperty("jna.tmpdir", candidate);
                return;
            }
        }
        fail("none of " + candidates + " has room for a file that may be executed; set java.io.tmpdir to such a place");
    }

    private static boolean allowsLibraries(File directory) {
        File probe = new File(directory, "steppe-probe-" + System.nanoTime());
        try {
            if (directory.getUsableSpace() < NATIVE_LIBRARY_BYTES || !probe.createNewFile()) {
                return false;
            }
            boolean isExecutable = probe.setExecutable(true) && probe.canExecute();
            return probe.delete() && isExecutable;
        } catch (IOException unwritable) {
            return false;
        }
    }

    /** What ends the client, such as a key in its terminal or a shutdown, must not cost the exit codes of its tasks. */
    private static void detach() {
        Libc.setsid();
        for (int signal : new int[] {Libc.SIGHUP, Libc.SIGINT, Libc.SIGQUIT, Libc.SIGTERM}) {
            Libc.signal(signal, Pointer.createConstant(Libc.SIG_IGN));
        }
        Libc.umask(UMASK); // Sidecars of any user read the logs.
    }

    /** An upgrade may overwrite the jar before a task first needs one of these. */
    private static void loadClasses() {
        List.of(
                        SupervisorProtocol.class,
                        SupervisedRun.class,
                        OutputPipe.class,
                        ChildProcesses.class,
                        RunFiles.class,
                        RunSettings.class,
                        DamagedRecordException.class,
                        LogLimits.class,
                        LogRotator.class,
                        LogFiles.class,
                        ConfinedDirectory.class,
                        EscapingPathException.class)
                .forEach(type -> {
                    var _ = type.getNestMembers();
                });
    }

    /** One write of one line. It is lost if the client has ended. */
    private static void send(String message) {
        CLIENT.writeBytes((message.replace('\n', ' ').replace('\r', ' ') + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private static void fail(String message) {
        send(message);
        Runtime.getRuntime().halt(1);
    }
}
