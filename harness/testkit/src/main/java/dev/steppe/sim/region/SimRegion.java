package dev.steppe.sim.region;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.region.RegionDirectory;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** One region: a log, two servers of which one leads most of the time, its nodes, and a clock of its own. */
final class SimRegion {
    private static final long COMMIT_MS = 4;
    private static final long SLOW_COMMIT_MS = 700;
    /** How often a leader or an agent runs though nothing has happened. */
    private static final long DUTY_CYCLE_MS = 200;

    private static final int PERMILLE = 1_000;

    private final RegionWorld world;
    private final String name;
    private final int position;
    private final SortedMap<String, List<Integer>> members;
    private final TaskChecker taskChecker;
    private final Replicas replicas;
    private final List<SimNode> nodes;
    private RegisterLog log;
    private List<SimServer> servers;
    private String authoritativeRegion = "";
    private @Nullable SimServer leader;
    private long term;
    private boolean isDown;
    private long clockBaseMs;
    private long clockSinceMs;

    SimRegion(RegionWorld world, int position, SortedMap<String, List<Integer>> members) {
        this.world = world;
        this.position = position;
        name = world.setting().regions().get(position);
        // No two clocks show the same time, or run equally fast.
        clockBaseMs = 10_000_000L * (position + 1);
        log = new RegisterLog(this::applied);
        this.members = members;
        servers = newServers();
        taskChecker = new TaskChecker(this);
        replicas = new Replicas(this);
        nodes = world.fleet().nodes(name).stream()
                .map(node -> new SimNode(this, node))
                .toList();
    }

    private List<SimServer> newServers() {
        return List.of(
                new SimServer(this, 1, new RegionDirectory(name, 1, members)),
                new SimServer(this, 2, new RegionDirectory(name, 2, members)));
    }

    /** From now on the servers know an authoritative region. */
    void replicateFrom(String region) {
        authoritativeRegion = region;
        servers.forEach(server -> server.replicateFrom(region));
    }

    /** New servers take the place of all, with the first {@code entryCount} entries of the log. */
    void restore(long entryCount) {
        goDown();
        servers.forEach(server -> server.follow(term, -1));
        world.tell(name, "is restored at index " + entryCount + " of " + log.lastIndex());
        log = log.backup(entryCount);
        servers = newServers();
        replicateFrom(authoritativeRegion);
        comeBack();
    }

    /** Elects the first leader, and starts the agents of the nodes. */
    void start() {
        elect(1);
        nodes.forEach(node -> node.agent().start());
        runNodes();
    }

    private void runNodes() {
        for (SimNode node : nodes) {
            node.agent().tick();
            taskChecker.look(node, DUTY_CYCLE_MS);
            replicas.look(node);
        }
        world.after(DUTY_CYCLE_MS, this::runNodes);
    }

    RegionWorld world() {
        return world;
    }

    String name() {
        return name;
    }

    int position() {
        return position;
    }

    StateView view() {
        return log.view();
    }

    RegisterLog log() {
        return log;
    }

    TaskChecker taskChecker() {
        return taskChecker;
    }

    Replicas replicas() {
        return replicas;
    }

    List<SimNode> nodes() {
        return nodes;
    }

    /** The ids that its machines have now. */
    List<String> nodeIds() {
        return nodes.stream().map(node -> node.declared().id()).toList();
    }

    List<SimTask> runningTasks() {
        return nodes.stream().flatMap(node -> node.runningTasks().stream()).toList();
    }

    SimServer server(int memberId) {
        return servers.get(memberId - 1);
    }

    boolean isDown() {
        return isDown;
    }

    boolean hasLeader() {
        return leader != null;
    }

    boolean isLedBy(SimServer server, long inTerm) {
        return leader == server && term == inTerm;
    }

    /** The log time of an entry that is written now. */
    long clockMs() {
        long ratePermille = PERMILLE + 10L * (position % 3 - 1);
        return clockBaseMs + (world.nowMs() - clockSinceMs) * ratePermille / PERMILLE;
    }

    /** How long the leader takes to hear from a majority. */
    long roundTripMs() {
        return COMMIT_MS;
    }

    /** The newest deployment of the rollout here, or null. */
    @Nullable
    Deployment part(String rolloutId) {
        List<Deployment> deployments = view().deploymentsOfJob(SimJobs.APP);
        for (int i = deployments.size() - 1; i >= 0; i--) {
            RolloutMembership membership = deployments.get(i).membership();
            if (membership != null && membership.rolloutId().equals(rolloutId)) {
                return deployments.get(i);
            }
        }
        return null;
    }

    void propose(DirectBuffer buffer, int offset, int length, ProposalListener<CommandOutcome> listener) {
        EntryFate entryFate =
                world.course().choose("entry in " + name, world.rates().entry(), EntryFate.ALL);
        long commitMs = entryFate == EntryFate.SLOW ? SLOW_COMMIT_MS : COMMIT_MS;
        log.propose(buffer, offset, length, term, world.nowMs() + commitMs, listener);
        long proposalTerm = term;
        world.after(commitMs, () -> {
            if (term != proposalTerm || leader == null) {
                return;
            }
            if (entryFate == EntryFate.LEADER_LOST_BEFORE) {
                loseLeader();
            } else if (log.commit(world.nowMs(), clockMs()) > 0) {
                leader.wake();
            }
            if (entryFate == EntryFate.LEADER_LOST_AFTER) {
                loseLeader();
            }
        });
    }

    private void applied(Command command, StateView before, StateView after) {
        servers.forEach(server -> server.publish(after));
        world.applied(this, command, before, after);
        taskChecker.applied(before, after);
    }

    /** The leader is replaced by the other server after a while, and may learn it later than everybody else. */
    void loseLeader() {
        SimServer old = leader;
        if (old == null) {
            return;
        }
        world.met(RegionMark.LEADER_LOST);
        world.tell(name, "loses its leader " + old.memberId());
        leader = null;
        int lostCount = world.course().choose("entries lost in " + name, PERMILLE / 2, log.inFlightCount() + 1);
        log.endTerm(lostCount, clockMs());
        long unawareMs = world.course().happens("unaware leader in " + name, 300) ? 1_500 : 0;
        if (unawareMs == 0) {
            old.follow(term, -1);
        } else {
            world.met(RegionMark.LEADER_UNAWARE);
            world.after(unawareMs, () -> {
                if (leader != old) {
                    old.follow(term, leader == null ? -1 : leader.memberId());
                }
            });
        }
        world.after(600, () -> elect(old.memberId() == 1 ? 2 : 1));
    }

    /** Makes a server the leader, unless there is one or the region is down. */
    void elect(int memberId) {
        if (leader != null || isDown) {
            return;
        }
        term++;
        SimServer next = server(memberId);
        if (next.isLeading()) {
            next.follow(term, -1);
        }
        // Log time goes on from the last entry, at the latest: what passed without a leader does not count in full.
        clockBaseMs = Math.max(log.lastTimeMs(), clockMs() - 500);
        clockSinceMs = world.nowMs();
        leader = next;
        servers.forEach(server -> {
            if (server != next && !server.isLeading()) {
                server.follow(term, memberId);
            }
        });
        next.lead(term);
        run(next, term);
    }

    private void run(SimServer server, long inTerm) {
        if (isLedBy(server, inTerm)) {
            server.wake();
            world.after(DUTY_CYCLE_MS, () -> run(server, inTerm));
        }
    }

    /** All servers fail; allocations go on running. */
    void goDown() {
        if (!isDown) {
            world.met(RegionMark.REGION_LOST);
            world.tell(name, "is lost");
            loseLeader();
            isDown = true;
        }
    }

    void comeBack() {
        if (isDown) {
            world.met(RegionMark.REGION_RETURNED);
            world.tell(name, "is back");
            isDown = false;
            world.after(600, () -> elect(1));
        }
    }

    /** Sends a request to the leader, as a client or an operator does; without a leader it is lost. */
    void request(Ask request, boolean isRemote, Consumer<Answer> onResponse) {
        SimServer receiver = leader;
        if (receiver != null) {
            receiver.post(new LeaderMessage.Request(request, isRemote, onResponse));
        }
    }
}
