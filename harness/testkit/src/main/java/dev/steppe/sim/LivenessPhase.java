package dev.steppe.sim;

import dev.steppe.check.InvariantViolated;
import dev.steppe.fault.CoverageMark;
import dev.steppe.fault.SeededRandom;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.node.NodeInspection;
import dev.steppe.raft.quorum.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The last phase of a run: a random majority is healed, all other members stay dead or isolated, and no new fault is
 * injected. The majority must then commit a new command and converge to one state (TigerBeetle's method). Otherwise the
 * run fails with the state of every member.
 */
final class LivenessPhase {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long HEALTHY_DELAY_NS = 200_000;

    private final RaftWorld world;
    private final Clients clients;
    private final SeededRandom random;

    LivenessPhase(RaftWorld world, Clients clients) {
        this.world = world;
        this.clients = clients;
        random = world.random.split();
    }

    void run() {
        List<SimMember> core = drawCore();
        world.events.clear();
        world.packets.calm(HEALTHY_DELAY_NS);
        world.healAll();
        world.corruption.end();
        world.members.forEach(member -> member.clock.goOn());
        world.members.stream().filter(member -> !core.contains(member)).forEach(member -> leaveBehind(member, core));
        core.forEach(this::heal);
        world.tell("only " + core.stream().map(member -> member.id).toList() + " is healed");
        clients.reach(core);
        clients.startWithoutSessions();
        long acknowledged = world.clientChecker.acknowledgedCount();
        long endNs = world.nowNs() + TIMEOUT_NS;
        world.run(endNs, () -> world.clientChecker.acknowledgedCount() > acknowledged + 2);
        if (world.clientChecker.acknowledgedCount() <= acknowledged + 2) {
            throw new InvariantViolated("LIVENESS", "the healed majority commits nothing: " + describe(core));
        }
        clients.stop();
        world.run(world.nowNs() + TIMEOUT_NS, () -> isAtRest(core));
        if (!isAtRest(core)) {
            throw new InvariantViolated("LIVENESS", "the healed majority does not come to rest: " + describe(core));
        }
        world.coverage.met(CoverageMark.CORE_CONVERGED);
    }

    /**
     * A majority of intact voters in every possible membership, and perhaps learners and members with a damaged disk,
     * which may still detect the damage.
     */
    List<SimMember> drawCore() {
        List<SimMember> sound = new ArrayList<>(world.members.stream()
                .filter(member -> isVoter(member) && world.faultBudget.isSound(member.id))
                .toList());
        int majorityCount = world.faultBudget.committed().majorityCount();
        int wantedCount = (int) random.between(majorityCount, Math.max(majorityCount, sound.size()));
        for (int i = sound.size() - wantedCount; i > 0; i--) {
            int place = random.below(sound.size());
            SimMember spared = sound.remove(place);
            if (!world.faultBudget.suffices(sound)) {
                sound.add(place, spared);
            }
        }
        return world.members.stream()
                .filter(member -> sound.contains(member) || (mayCome(member) && random.hits(500)))
                .toList();
    }

    private boolean isVoter(SimMember member) {
        return world.faultBudget.inPlay().stream().anyMatch(membership -> membership.isVoter(member.id));
    }

    /** Whether a member outside the intact majority may be healed as well. */
    private boolean mayCome(SimMember member) {
        boolean isDamaged = world.checker.isTainted(member.id) && !member.isOut && !member.isLost;
        boolean isLearner = world.faultBudget.committed().ordinalOf(member.id) >= 0 && !isVoter(member);
        return isDamaged || (isLearner && !member.isOut && !member.isLost);
    }

    private void leaveBehind(SimMember member, List<SimMember> core) {
        if (member.isUp() && random.hits(500)) {
            world.kill(member);
            return;
        }
        for (SimMember simMember : core) {
            world.cut(member.id - 1, simMember.id - 1, true);
            world.cut(simMember.id - 1, member.id - 1, true);
        }
    }

    private void heal(SimMember member) {
        member.cancelDiskFaults();
        member.pausedUntilNs = 0;
        if (member.isUp()) {
            member.wake(world.nowNs());
        } else {
            world.events.at(world.nowNs() + random.between(1, TimeUnit.SECONDS.toNanos(1)), () -> world.open(member));
        }
    }

    private boolean isAtRest(List<SimMember> core) {
        NodeInspection first = null;
        long hash = 0;
        for (SimMember member : core) {
            if (member.isOut || world.faultBudget.committed().ordinalOf(member.id) < 0) {
                continue;
            }
            if (!member.isUp()) {
                return false;
            }
            NodeInspection inspection = member.node().inspection();
            long last = inspection.log().lastIndex();
            boolean isDone = inspection.core().commitIndex() == last
                    && member.machine().appliedIndex() == last
                    && inspection.core().leaderId() > 0;
            boolean isLikeFirst = first == null
                    || (last == first.log().lastIndex() && member.machine().stateHash() == hash);
            if (!isDone || !isLikeFirst) {
                return false;
            }
            first = inspection;
            hash = member.machine().stateHash();
        }
        return true;
    }

    private void appendProgress(SimMember leader, StringBuilder text) {
        RaftCore raft = leader.node().inspection().core();
        for (SimMember member : world.members) {
            if (raft.role() == RaftCore.Role.LEADER && raft.matchIndexOf(member.id) >= 0) {
                text.append(leader.id)
                        .append(" knows of ")
                        .append(member.id)
                        .append(" life ")
                        .append(raft.incarnationOf(member.id))
                        .append(", match ")
                        .append(raft.matchIndexOf(member.id))
                        .append(", next ")
                        .append(raft.nextIndexOf(member.id))
                        .append("; ");
            }
        }
    }

    private String describe(List<SimMember> core) {
        StringBuilder text = new StringBuilder();
        for (SimMember member : world.members) {
            text.append("member ").append(member.id).append(core.contains(member) ? " (core) " : " (left) ");
            if (member.isUp()) {
                RaftCore raft = member.node().inspection().core();
                text.append(raft.role())
                        .append(" of term ")
                        .append(raft.term())
                        .append(", last ")
                        .append(raft.logTerms().lastIndex())
                        .append(", forced ")
                        .append(raft.forcedIndex())
                        .append(", committed ")
                        .append(raft.commitIndex())
                        .append(", applied ")
                        .append(member.machine().appliedIndex());
                if (raft.isQuarantined()) {
                    text.append(", in quarantine ").append(raft.quarantine());
                }
                if (!raft.isHardStateForced()) {
                    text.append(", term and vote not forced");
                }
                text.append(", voters ")
                        .append(raft.membership().voters().stream()
                                .map(Membership.Server::memberId)
                                .toList())
                        .append(" since ")
                        .append(raft.membershipIndex());
                if (member.node().status().disk().isShort()) {
                    text.append(", low on disk space");
                }
            } else {
                text.append(member.isOut ? "damaged" : "dead");
            }
            text.append("; ");
        }
        core.stream().filter(SimMember::isUp).forEach(member -> appendProgress(member, text));
        return text.toString();
    }
}
