package dev.steppe.realdisk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.processes.StartsProcesses;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.node.LoopbackMembers;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three members in three processes, of which the leader's disk fails or hangs ({@code raft-log/FAULTS.md#storage}): it
 * steps down, the others continue, and it returns.
 */
@StartsProcesses
final class GroupDiskTest {
    private static final int PAYLOAD_BYTES = 1_000;

    private final AcknowledgedEntries acknowledged = new AcknowledgedEntries();
    private final List<ServerChild> children = new ArrayList<>();
    private List<Integer> ports = List.of();

    @TempDir
    private Path folder;

    @AfterEach
    void endAll() {
        children.forEach(ServerChild::close);
    }

    @Test
    @Tag("extended")
    void electsAnotherLeaderWhenAForceFails() throws Exception {
        startGroup();
        int leader = awaitLeader(-1);
        Tracer tracer = Tracer.hold(children.get(leader), folder, "fdatasync:error=EIO");
        try (tracer) {
            assertEquals(HaltSwitch.FAULT, children.get(leader).awaitEnd(), children.get(leader)::words);
            children.get(awaitLeader(leader)).awaitAcks(100);
        }
        start(leader);
        settle();
    }

    @Test
    @Tag("extended")
    void electsAnotherLeaderWhenADiskHangs() throws Exception {
        startGroup();
        int leader = awaitLeader(-1);
        ServerChild hung = children.get(leader);
        Tracer tracer = Tracer.hold(hung, folder, "fdatasync:delay_enter=600s");
        try (tracer) {
            int next = awaitLeader(leader);
            children.get(next).awaitAcks(100);
            String[] before = hung.status();
            children.get(next).awaitAcks(100);
            String[] after = hung.status();
            assertEquals(before[4], after[4], "its disk does not hang");
            assertNotEquals("LEADER", after[1]);
        }
        settle();
    }

    private void startGroup() throws IOException {
        SystemTools.needStrace();
        ports = LoopbackMembers.draw(3).stream().map(Member::port).toList();
        for (int place = 0; place < 3; place++) {
            children.add(null);
            start(place);
        }
    }

    private void start(int place) throws IOException {
        List<Object> arguments = new ArrayList<>(
                List.of(folder.resolve("member-" + (place + 1)), "positional", "load", PAYLOAD_BYTES, place + 1));
        arguments.addAll(ports);
        children.set(place, ServerChild.start(List.of(), folder, acknowledged, arguments.toArray()));
    }

    /** Waits for a leader other than {@code excluded} in the latest term that acknowledges commands. */
    private int awaitLeader(int excluded) throws Exception {
        int[] leader = {-1};
        Eventually.holdsOnSlowSystem("a leader other than " + excluded, () -> {
            leader[0] = newestLeader();
            return leader[0] >= 0 && leader[0] != excluded;
        });
        children.get(leader[0]).awaitAcks(50);
        return leader[0];
    }

    private int newestLeader() {
        int newest = -1;
        long newestTerm = 0;
        for (int place = 0; place < children.size(); place++) {
            ServerChild child = children.get(place);
            if (child.isAlive()) {
                String[] status = child.statusUnchecked();
                long term = Long.parseLong(status[2]);
                if (status[1].equals("LEADER") && term > newestTerm) {
                    newest = place;
                    newestTerm = term;
                }
            }
        }
        return newest;
    }

    /** All three hold the same, and everything that was acknowledged. */
    private void settle() throws Exception {
        children.get(awaitLeader(-1)).awaitAcks(100);
        for (ServerChild child : children) {
            child.pause();
            Eventually.holdsOnSlowSystem("its last commands", () -> Boolean.parseBoolean(child.statusUnchecked()[7]));
        }
        Eventually.holdsOnSlowSystem("all members to apply the same log", this::haveAppliedTheSameLog);
        List<NavigableMap<Long, Long>> windows = new ArrayList<>();
        for (ServerChild child : children) {
            windows.add(child.stop());
            child.verifyWords();
        }
        for (NavigableMap<Long, Long> window : windows) {
            assertEquals(windows.get(0), window);
            acknowledged.verify(window);
        }
        SystemTools.print(acknowledged.count() + " acknowledged commands, none lost on any of three members");
    }

    /** Members are also equal while all await one commit, which the first to be stopped would miss. */
    private boolean haveAppliedTheSameLog() {
        Set<String> indexes = new TreeSet<>();
        Set<String> hashes = new TreeSet<>();
        for (ServerChild child : children) {
            String[] status = child.statusUnchecked();
            assertFalse(child.words().contains("steppe halts"), child::words);
            indexes.addAll(List.of(status[3], status[5]));
            hashes.add(status[6]);
        }
        return indexes.size() == 1 && hashes.size() == 1;
    }

    /** strace that holds a process which runs already; it lets go of it when it is closed. */
    private record Tracer(Process process) implements AutoCloseable {
        static Tracer hold(ServerChild child, Path folder, String injection) throws IOException {
            Path file = folder.resolve("held-" + child.pid());
            String call = injection.substring(0, injection.indexOf(':'));
            List<String> command = new ArrayList<>(SyscallTrace.command(file, List.of(call), injection));
            command.addAll(List.of("-p", Long.toString(child.pid())));
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("tracer").toFile())
                    .start();
            Eventually.holdsOnSlowSystem("a call to be caught", () -> !process.isAlive() || isWritten(file));
            assertTrue(process.isAlive() || isWritten(file), "strace could not hold the process");
            return new Tracer(process);
        }

        private static boolean isWritten(Path file) {
            return file.toFile().length() > 0;
        }

        @Override
        public void close() {
            process.destroy();
            Eventually.holdsOnSlowSystem("strace to let go", () -> !process.isAlive());
        }
    }
}
