package dev.steppe.realgroup;

import dev.steppe.child.ChildServer;
import dev.steppe.fault.FaultProxy;
import dev.steppe.realgroup.MemberProcess.Response;
import dev.steppe.realgroup.member.Flaw;
import dev.steppe.transport.tls.CertificateMint;
import dev.steppe.transport.tls.CertificateMint.Minted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three or five member processes, each with its own certificate, and proxies between each two. The member with the
 * lower id dials, and after a membership change any member without a link, so there is a proxy in both directions.
 * {@link #request} is thread-safe; everything else belongs to the thread that injects faults.
 */
final class Group implements AutoCloseable {
    private static final long STATUS_MS = 500;

    private final Path directory;
    private final Manner manner;
    private final Tally tally = new Tally();
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicReferenceArray<MemberProcess> members;
    private final Map<Integer, FaultProxy> proxies = new TreeMap<>();
    private final Map<Integer, Process> holds = new TreeMap<>();

    /**
     * The configuration of the members.
     *
     * @param memberCount number of members, initially all voters
     * @param clockDriftMaxPpm for reads by lease; -1 for reads by quorum
     */
    record Manner(int memberCount, Flaw flaw, int clockDriftMaxPpm) {}

    /** The status that a member reports. */
    record Status(
            int memberId,
            String role,
            long term,
            long appliedIndex,
            long lastIndex,
            long stateHash,
            long restoreCount,
            String voters,
            String learners,
            boolean isSettled,
            boolean isPinned) {}

    private Group(Path directory, Manner manner) {
        this.directory = directory;
        this.manner = manner;
        members = new AtomicReferenceArray<>(manner.memberCount() + 1);
    }

    /** Starts all members in new directories below {@code directory}. */
    static Group start(Path directory, Manner manner) throws IOException, InterruptedException {
        Group group = new Group(directory, manner);
        try {
            Minted authority = CertificateMint.authority("root");
            for (int id : group.ids()) {
                String name = "sched://prod/north/server/" + id;
                Minted own = CertificateMint.issue(
                        authority, CertificateMint.request().uris(name));
                CertificateMint.write(directory.resolve("tls-" + id), own, authority);
                for (int other : group.ids()) {
                    if (other != id) {
                        group.proxies.put(pair(id, other), new FaultProxy("127.0.0.1:1"));
                    }
                }
            }
            group.start(group.ids());
            return group;
        } catch (IOException | InterruptedException | RuntimeException | Error fault) {
            group.close();
            throw fault;
        }
    }

    int memberCount() {
        return manner.memberCount();
    }

    /** All members, ascending. */
    List<Integer> ids() {
        return IntStream.rangeClosed(1, memberCount()).boxed().toList();
    }

    /** All members, in the format in which a status lists voters. */
    String all() {
        return words(ids());
    }

    /** All members but one. */
    String allBut(int id) {
        return words(ids().stream().filter(other -> other != id).toList());
    }

    private static String words(List<Integer> ids) {
        return ids.stream().map(id -> Integer.toString(id)).collect(Collectors.joining(","));
    }

    private static int pair(int dialler, int target) {
        return dialler * 10 + target;
    }

    /** A unique number for commands, values and requests. */
    long nextNumber() {
        return numbers.incrementAndGet();
    }

    Tally tally() {
        return tally;
    }

    /** The current or last process of the member. */
    MemberProcess member(int id) {
        return members.get(id);
    }

    /** The proxy that {@code dialler} uses to reach {@code target}. */
    FaultProxy proxy(int dialler, int target) {
        return proxies.get(pair(dialler, target));
    }

    List<FaultProxy> proxies() {
        return List.copyOf(proxies.values());
    }

    /** Starts members in their directories and waits until all are reachable. */
    void start(List<Integer> ids) throws IOException, InterruptedException {
        for (int id : ids) {
            launch(id, "first", all());
        }
        for (int id : ids) {
            admit(id);
        }
    }

    /** Starts a member that is to join a group with these voters. */
    void startJoining(int id, String voters) throws IOException, InterruptedException {
        launch(id, "joining", voters);
        admit(id);
    }

    /** Starts a member that will be killed before it is known to be running. */
    void startForShort(int id) throws IOException {
        launch(id, "first", all());
    }

    private void launch(int id, String how, String voters) throws IOException {
        List<String> arguments = new ArrayList<>();
        arguments.add(directoryOf(id).toString());
        arguments.add(directory.resolve("tls-" + id).toString());
        arguments.add(Integer.toString(id));
        arguments.addAll(List.of(manner.flaw().name(), how, Integer.toString(manner.clockDriftMaxPpm()), voters));
        for (int other : ids()) {
            if (other != id) {
                arguments.add(other + "=" + proxy(id, other).address());
            }
        }
        members.set(id, new MemberProcess(id, arguments, directory.resolve("member-" + id + ".err")));
    }

    private void admit(int id) throws IOException {
        int port = member(id).awaitPort();
        for (int other : ids()) {
            if (other != id) {
                proxy(other, id).retarget("127.0.0.1:" + port);
            }
        }
    }

    /** Sends SIGKILL. */
    void kill(int id) {
        member(id).server().kill();
    }

    /** Sends SIGKILL and deletes the member's data. */
    void wipe(int id) throws IOException {
        kill(id);
        try (Stream<Path> files = Files.walk(directoryOf(id))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private Path directoryOf(int id) {
        return directory.resolve("member-" + id);
    }

    /** Sends SIGSTOP. A shell resumes the process also if this process ends, so that it can end as well. */
    void pause(int id) throws IOException {
        String pid = Long.toString(member(id).server().pid());
        holds.put(
                id,
                new ProcessBuilder("/bin/sh", "-c", "kill -STOP $0 && echo held; read end; kill -CONT $0", pid)
                        .redirectErrorStream(true)
                        .start());
        if (!"held".equals(holds.get(id).inputReader().readLine())) {
            throw new IOException("member " + id + " could not be stopped");
        }
    }

    /** Sends SIGCONT. */
    void resume(int id) throws IOException, InterruptedException {
        Process hold = holds.remove(id);
        if (hold != null) {
            hold.getOutputStream().close();
            hold.waitFor();
        }
    }

    /** The response to a request; null if there is none in time. */
    @Nullable
    Response request(int id, String words, long timeoutMs) throws InterruptedException {
        BlockingQueue<Response> mailbox = new LinkedBlockingQueue<>();
        member(id).request(nextNumber(), words, mailbox);
        return mailbox.poll(timeoutMs, TimeUnit.MILLISECONDS);
    }

    /** The status of a member; null if it does not answer. */
    @Nullable
    Status status(int id) throws InterruptedException {
        Response response = request(id, "status", STATUS_MS);
        if (response == null || !response.word().equals("status")) {
            return null;
        }
        List<String> words = response.words();
        return new Status(
                id,
                words.get(1),
                response.number(2),
                response.number(4),
                response.number(5),
                response.number(6),
                response.number(7),
                words.get(8),
                words.get(9),
                words.get(10).equals("true"),
                words.get(11).equals("true"));
    }

    /** The member that considers itself leader in the latest term; null if there is none. */
    @Nullable
    Status leader() throws InterruptedException {
        Status leader = null;
        for (int id : ids()) {
            Status status = status(id);
            boolean leads = status != null && status.role().equals("LEADER");
            leader = leads && (leader == null || leader.term() < status.term()) ? status : leader;
        }
        return leader;
    }

    /** Members that ended without being killed, with their last output; empty if there are none. */
    String endedByItself() {
        for (int id : ids()) {
            ChildServer server = member(id).server();
            if (server.hasEndedByItself()) {
                return server.describeEnd() + "; it said: " + server.output();
            }
        }
        return "";
    }

    @Override
    public void close() {
        try {
            for (int id : ids()) {
                if (member(id) != null) {
                    member(id).server().kill();
                }
                resume(id);
            }
        } catch (IOException | InterruptedException fault) {
            throw new IllegalStateException("a process of the group may still be there", fault);
        } finally {
            proxies.values().forEach(FaultProxy::close);
        }
    }
}
