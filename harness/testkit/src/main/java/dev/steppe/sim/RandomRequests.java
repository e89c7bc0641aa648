package dev.steppe.sim;

import dev.steppe.fault.SeededRandom;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.quorum.Membership;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Draws the requests of the {@link Operator} at random times. It only reads the world. */
record RandomRequests(RaftWorld world, Script script, SeededRandom random) {
    private static final int VOTERS_MAX = 5;
    private static final int LEARNERS_MAX = 3;

    /** Schedules the first request; each request schedules the next. */
    void start() {
        long gapNs = random.between(0, 2 * world.swarm.operation().requestGapNs());
        script.after(1 + TimeUnit.NANOSECONDS.toMillis(gapNs), () -> {
            SimMember target = target();
            Membership now = target == null ? null : target.membership();
            if (target != null && now != null) {
                request(world.numberOf(target), now);
            }
            start();
        });
    }

    /** Mostly a member that considers itself leader. */
    private @Nullable SimMember target() {
        List<SimMember> able = world.running().stream()
                .filter(member -> !world.faultBudget.isRequested(member))
                .toList();
        List<SimMember> leading = able.stream()
                .filter(member -> member.node().status().role() == RaftStatus.Role.LEADER)
                .toList();
        if (!leading.isEmpty()) {
            return random.of(leading);
        }
        return able.isEmpty() || !random.hits(50) ? null : random.of(able);
    }

    private void request(int member, Membership now) {
        int dice = random.below(10);
        boolean isFull = now.voterCount() >= Math.max(VOTERS_MAX, world.swarm.voterCount());
        if (random.hits(world.swarm.operation().transferPermille())) {
            int successor = random.hits(300) ? 0 : random.of(now.voters()).memberId();
            script.act(new Request.Transfer(member, successor, random.hits(150)));
        } else if (dice < 4 && !now.learners().isEmpty() && !isFull) {
            script.act(new Request.Promote(member, random.of(now.learners()).memberId()));
        } else if (dice < 7 && now.learners().size() < LEARNERS_MAX) {
            List<SimMember> outside = Operator.outsiders(world, now);
            if (!outside.isEmpty()) {
                script.act(new Request.AddLearner(member, random.of(outside).id, random.hits(500), random.hits(200)));
            }
        } else if (now.learners().isEmpty() || random.hits(700)) {
            int server = victim(now.voters());
            script.act(random.hits(400) ? new Request.Demote(member, server) : new Request.Remove(member, server));
        } else {
            script.act(new Request.Remove(member, victim(now.learners())));
        }
    }

    /** Often a server with a damaged disk. */
    private int victim(List<Membership.Server> servers) {
        List<Membership.Server> unsound = servers.stream()
                .filter(server -> !world.faultBudget.isSound(server.memberId()))
                .toList();
        return random.of(unsound.isEmpty() || random.hits(300) ? servers : unsound)
                .memberId();
    }
}
