package dev.steppe.gate.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How much of the processors other processes use, from Linux's {@code /proc}: all time that is neither idle nor used by
 * this process and its ended children. Time that the host takes from a virtual machine counts as used by others.
 * Elsewhere nothing is known, and the machine counts as calm.
 */
final class MachineLoad {
    private static final Path MACHINE = Path.of("/proc/stat");
    private static final Path SELF = Path.of("/proc/self/stat");
    private static final int COUNTED_COLUMNS = 8; // user, nice, system, idle, iowait, irq, softirq, steal
    private static final int IDLE = 3;
    private static final int IO_WAIT = 4;
    private static final int OWN_FROM = 11; // utime, stime, and both of the children, counted behind the name
    private static final int OWN_COLUMNS = 4;

    private final Supplier<@Nullable Ticks> clock;
    private @Nullable Ticks since;

    /** Processor time since the start of the machine, in its own unit. */
    record Ticks(long all, long idle, long own) {}

    /** Measures this machine, from now on. */
    MachineLoad() {
        this(MachineLoad::now);
    }

    MachineLoad(Supplier<@Nullable Ticks> clock) {
        this.clock = clock;
        since = clock.get();
    }

    /** The part of the machine that others used since the last call, percent; 0 if it is not known. */
    double othersPct() {
        Ticks before = since;
        Ticks now = clock.get();
        since = now;
        if (before == null || now == null || now.all() <= before.all()) {
            return 0;
        }
        long busy = now.all() - before.all() - (now.idle() - before.idle());
        return Math.max(0, 100.0 * (busy - (now.own() - before.own())) / (now.all() - before.all()));
    }

    private static @Nullable Ticks now() {
        try {
            return ticks(Files.readString(MACHINE), Files.readString(SELF));
        } catch (IOException notLinux) {
            return null;
        }
    }

    /** The times in the content of both files. */
    static Ticks ticks(String machine, String self) {
        String[] columns = machine.lines().findFirst().orElse("").strip().split(" +", -1);
        long all = 0;
        for (int i = 1; i <= COUNTED_COLUMNS; i++) {
            all += Long.parseLong(columns[i]);
        }
        // The name of the program, in brackets, may contain blanks.
        String[] own = self.substring(self.lastIndexOf(')') + 2).split(" ", -1);
        long used = 0;
        for (int i = OWN_FROM; i < OWN_FROM + OWN_COLUMNS; i++) {
            used += Long.parseLong(own[i]);
        }
        return new Ticks(all, Long.parseLong(columns[IDLE + 1]) + Long.parseLong(columns[IO_WAIT + 1]), used);
    }
}
