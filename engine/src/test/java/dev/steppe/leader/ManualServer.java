package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.access.Principal;
import dev.steppe.applier.ApplierConfig;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.model.retention.Retention;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.region.RegionMessage;
import dev.steppe.server.planning.ServerWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;

/** The agents of server 1 of region {@code local} over a {@link ManualLog}. Each runs only when the test says so. */
final class ManualServer {
    static final int ENTRY_MAX_BYTES = 1 << 20;
    static final long TICKET_BASE = 100;
    /** The wall clock at log time 0. */
    static final long ORIGIN_MS = 6_000_000;

    final ManualLog log;
    final AgentWiring wiring;
    final AgentWiring.Agents agents;
    final LeaderAgent leader;
    final RecordedMembers members;
    final RecordedRegions regions = new RecordedRegions();
    final RecordedWatcher watcher = new RecordedWatcher();
    final MoodyScorer scorer = new MoodyScorer();
    final ServerMeter meter = new ServerMeter(() -> 0);
    final List<Answer> responses = new ArrayList<>();

    /** The roles of the agents that do not run. */
    final List<String> hanging = new ArrayList<>();

    /** With one planner and a rollout watcher; nodes never time out. */
    ManualServer(ManualLog log) {
        this(log, 1, 0, 1);
    }

    /** {@code spiVersion}: of the rollout watcher; -1 for a server without one. */
    ManualServer(ManualLog log, int plannerCount, long heartbeatMs, int spiVersion) {
        this.log = log;
        wiring = new AgentWiring(RecordedRegions.directory(), log.view(), view -> {});
        log.onView = wiring::publish;
        List<Planner> planners = Stream.generate(() -> new Planner(PlannerConfig.DEFAULT, List.of(scorer)))
                .limit(plannerCount)
                .toList();
        agents = wiring.wire(
                log,
                new AgentWiring.Scheduling(
                        planners, ApplierConfig.Closing.NEVER, ENTRY_MAX_BYTES, heartbeatMs, Retention.DEFAULT),
                spiVersion < 0 ? null : new AgentWiring.Plugin(watcher, () -> watcher, spiVersion),
                new AgentWiring.Environment(
                        () -> ORIGIN_MS + log.nowMs, ServerWatch.NONE, TICKET_BASE, () -> 1_000, meter));
        agents.connect(regions);
        leader = agents.leader();
        members = new RecordedMembers(log);
        leader.connect(members);
    }

    ManualServer lead() {
        log.leaderId = 1;
        wiring.onLeader(log.term);
        settle();
        return this;
    }

    ManualServer follow(int leaderId) {
        log.leaderId = leaderId;
        wiring.onFollower(log.term, leaderId);
        work();
        return this;
    }

    void post(Ask request) {
        post(Principal.SERVER, request);
    }

    void post(Principal sender, Ask request) {
        assertTrue(leader.post(new LeaderMessage.Request(request, sender, responses::add)));
    }

    /** The response after {@link #settle}; null if there is none yet. */
    Answer ask(Ask request) {
        return ask(Principal.SERVER, request);
    }

    Answer ask(Principal sender, Ask request) {
        post(sender, request);
        return response();
    }

    Answer propose(Command command) {
        return ask(new Propose(7, command));
    }

    /** Settles, and takes the only response; null if there is none. */
    Answer response() {
        settle();
        assertTrue(responses.size() <= 1, responses::toString);
        return responses.isEmpty() ? null : responses.remove(0);
    }

    void receive(LinkEvent event) {
        assertTrue(leader.postInternal(new LeaderMessage.FromServer(event)));
        work();
    }

    void receive(RegionMessage message) {
        assertTrue(leader.post(new LeaderMessage.FromRegion(message, RecordedRegions.PEER)));
        work();
    }

    Agent agent(String roleName) {
        return agents.all().stream()
                .filter(agent -> agent.roleName().equals(roleName))
                .findFirst()
                .orElseThrow();
    }

    /** Runs one agent until it is idle; returns the amount of its work. */
    int work(Agent agent) {
        int sum = 0;
        for (int count = cycle(agent); count > 0; count = cycle(agent)) {
            sum += count;
            assertTrue(sum < 1_000_000, "never idle");
        }
        return sum;
    }

    private static int cycle(Agent agent) {
        int count = assertDoesNotThrow(agent::doWork);
        assertTrue(count >= 0, "negative work");
        return count;
    }

    /** Runs the agents until all are idle; nothing is committed. */
    void work() {
        List<Agent> running = agents.all().stream()
                .filter(agent -> !hanging.contains(agent.roleName()))
                .toList();
        for (int round = 0; running.stream().mapToInt(this::work).sum() > 0; round++) {
            assertTrue(round < 10_000, "never idle");
        }
    }

    /** Runs the agents and commits their proposals, until there are no more. */
    void settle() {
        int round = 0;
        do {
            work();
            assertTrue(++round < 1_000, "never settled");
        } while (!log.commit().isEmpty());
    }

    /** Lets time pass in one step, and settles. */
    void pass(long durationMs) {
        log.nowMs += durationMs;
        settle();
    }

    int backlog(String queue) {
        return meter.backlogs().get(queue).getAsInt();
    }
}
