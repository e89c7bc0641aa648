package dev.steppe.sim;

import dev.steppe.fault.CoverageMark;
import dev.steppe.fault.Nemesis;
import dev.steppe.fault.PartitionShape;
import dev.steppe.fault.SeededRandom;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.storage.memory.MemoryDisk.AfterFailedForce;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Injects the enabled faults into a simulation at random times. {@link FaultBudget} limits disk faults. */
final class FaultInjector {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final RaftWorld world;
    private final SeededRandom random;
    private final List<Nemesis> drawn = new ArrayList<>();

    FaultInjector(RaftWorld world) {
        this(world, world.random.split());
    }

    FaultInjector(RaftWorld world, SeededRandom random) {
        this.world = world;
        this.random = random;
        for (Nemesis nemesis : world.swarm.nemeses()) {
            for (int i = 0; i < nemesis.weight(); i++) {
                drawn.add(nemesis);
            }
        }
    }

    /** Schedules the first fault; each fault schedules the next. */
    void start() {
        if (!drawn.isEmpty()) {
            world.events.at(world.nowNs() + 1 + random.entropy().nextBelow(2 * world.swarm.nemesisGapNs()), this::next);
        }
    }

    private void next() {
        List<SimMember> alive = world.members.stream().filter(SimMember::isUp).toList();
        if (!alive.isEmpty()) {
            Nemesis nemesis = random.of(drawn);
            SimMember victim = victim(alive);
            if (world.settings.times().isSuspended()) {
                suspend(victim);
            } else {
                strike(nemesis, victim);
            }
        }
        start();
    }

    /** Keeps deposing leaders that go on running and accepting commands, so that their logs are truncated. */
    void isolateLeaders() {
        long heartbeatMs = world.swarm.pace().heartbeatMs();
        long gapMs = random.between(10 * heartbeatMs, 60 * heartbeatMs);
        world.events.at(world.nowNs() + TimeUnit.MILLISECONDS.toNanos(gapMs), () -> {
            for (SimMember member : world.running()) {
                if (member.node().inspection().core().role() == RaftCore.Role.LEADER) {
                    world.isolate(member, random.between(10 * heartbeatMs, 30 * heartbeatMs));
                }
            }
            isolateLeaders();
        });
    }

    /** Often a leader, whose state is the most interesting. */
    private SimMember victim(List<SimMember> alive) {
        List<SimMember> leading = alive.stream()
                .filter(member -> member.node().inspection().core().role() == RaftCore.Role.LEADER)
                .toList();
        return leading.isEmpty() || random.hits(500) ? random.of(alive) : random.of(leading);
    }

    void strike(Nemesis nemesis, SimMember member) {
        switch (nemesis) {
            case KILL -> kill(member);
            case POWER_LOSS -> losePower(member);
            case POWER_LOSS_EVERYWHERE -> loseAllPower();
            case CRASH_AT_DISK_STEP -> member.crashAt(member.disk.stepCount() + random.below(20));
            case FAILED_FORCE -> failForce(member);
            case FULL_DISK -> fill(member);
            case SLOW_DISK -> slow(member);
            case LYING_DISK -> lie(member);
            case ROT -> rot(member, false);
            case MISDIRECTED_WRITE -> rot(member, true);
            case PARTITION -> partition(member);
            case CLOG -> clog();
            case SEVER -> sever();
            case PAUSE -> pause(member);
            case STALL -> stall(member);
            case ROT_UNDERFOOT -> rotUnderfoot(member);
            case FLIPPED_FRAMES -> world.corruption.begin();
            case CLOCK_JUMP -> jump(member);
            case WIPE -> wipe(member);
        }
    }

    private void kill(SimMember member) {
        world.coverage.met(CoverageMark.PROCESS_KILLED);
        world.kill(member);
        reopen(member);
    }

    private void losePower(SimMember member) {
        if (world.checker.isTainted(member.id) && !world.checker.isRedundant(member.id)) {
            kill(member);
            return;
        }
        world.losePower(member, world.drawFate());
        reopen(member);
    }

    private void loseAllPower() {
        boolean isSpared = world.members.stream().anyMatch(member -> world.checker.isTainted(member.id));
        if (isSpared) {
            return;
        }
        world.coverage.met(CoverageMark.POWER_LOST_EVERYWHERE);
        for (SimMember member : world.members) {
            if (member.isUp()) {
                world.losePower(member, world.drawFate());
                reopen(member);
            }
        }
    }

    private void reopen(SimMember member) {
        long atNs = world.nowNs() + 1 + random.skewed(3 * SECOND_NS);
        world.events.at(atNs, () -> {
            if (!member.isUp() && random.hits(100)) {
                member.crashAt(member.disk.stepCount() + random.below(6));
            }
            world.open(member);
        });
    }

    private void failForce(SimMember member) {
        member.expectsFault = true;
        member.disk.failAt(
                member.disk.stepCount() + random.below(10),
                random.hits(500) ? AfterFailedForce.KEPT : AfterFailedForce.REVERTED);
    }

    private void fill(SimMember member) {
        world.tell(member, "has a full disk");
        world.coverage.met(CoverageMark.DISK_FULL);
        long usedBytes =
                member.disk.names().stream().mapToLong(member.disk::lengthBytes).sum();
        member.disk.limitTo(Math.min(member.spaceBytes, usedBytes + random.skewed(128 << 10)));
        world.events.at(world.nowNs() + 1 + random.skewed(8 * SECOND_NS), () -> {
            world.tell(member, "has space again");
            member.disk.limitTo(member.spaceBytes);
        });
    }

    private void slow(SimMember member) {
        world.tell(member, "has a disk that hangs");
        world.coverage.met(CoverageMark.DISK_SLOW);
        long longestNs = random.hits(100) ? 60 * SECOND_NS : 3 * SECOND_NS;
        member.diskStalledUntilNs = world.nowNs() + random.skewed(longestNs);
    }

    private void lie(SimMember member) {
        if (world.faultBudget.mayDamage(member)) {
            world.tell(member, "has a disk that lies");
            world.coverage.met(CoverageMark.DISK_LIED);
            world.checker.tainted(member.id);
            member.hasLied = true;
            member.disk.lieAt(member.disk.stepCount() + random.below(10));
        }
    }

    /** Kills the member and damages its disk. */
    private void rot(SimMember member, boolean isMisdirected) {
        if (!world.faultBudget.mayDamage(member)) {
            return;
        }
        world.checker.tainted(member.id);
        if (random.hits(500)) {
            world.kill(member);
        } else {
            world.losePower(member, world.drawFate());
        }
        String name = random.of(member.disk.names());
        int lengthBytes = member.disk.lengthBytes(name);
        if (isMisdirected) {
            misdirect(member, name, lengthBytes);
        } else {
            world.coverage.met(CoverageMark.ROT);
            int offset = random.hits(500) ? random.below(lengthBytes) : random.below(Math.min(8_192, lengthBytes));
            world.tell(member, "rots at " + offset + " of " + name);
            member.disk.flipBit(name, offset, random.below(8));
        }
        reopen(member);
    }

    /** Damages written data of a member that keeps running and may or may not read it again. */
    private void rotUnderfoot(SimMember member) {
        List<String> segments = member.disk.names().stream()
                .filter(name -> name.startsWith("segments/"))
                .toList();
        if (segments.isEmpty() || !world.faultBudget.mayDamage(member)) {
            return;
        }
        String name = random.of(segments);
        int offset = random.below(random.hits(700) ? 8_192 : member.disk.lengthBytes(name));
        world.tell(member, "rots underfoot at " + offset + " of " + name);
        world.coverage.met(CoverageMark.ROT_UNDERFOOT);
        world.checker.tainted(member.id);
        member.expectsFault = true;
        member.disk.flipBit(name, offset, random.below(8));
    }

    private void misdirect(SimMember member, String name, int lengthBytes) {
        int pageBytes = Math.min(4_096, lengthBytes);
        int pageCount = lengthBytes / pageBytes;
        int from = random.below(Math.min(pageCount, 16));
        int to = random.below(Math.min(pageCount, 16));
        world.coverage.met(CoverageMark.MISDIRECTED);
        world.tell(member, "has page " + from + " of " + name + " at " + to + " too");
        byte[] content = member.disk.content(name);
        System.arraycopy(content, from * pageBytes, content, to * pageBytes, pageBytes);
        member.disk.putFile(name, content);
    }

    private void jump(SimMember member) {
        world.coverage.met(CoverageMark.CLOCK_JUMPED);
        long byNs = random.skewed(600 * SECOND_NS);
        world.tell(member, "has its clock ahead by " + byNs + " ns");
        member.clock.jump(byNs);
        member.wake(world.nowNs());
    }

    private void wipe(SimMember member) {
        if (world.faultBudget.mayWipe(member)) {
            world.wipe(member);
            member.isLost =
                    world.faultBudget.inPlay().stream().anyMatch(membership -> membership.ordinalOf(member.id) >= 0);
            reopen(member);
        }
    }

    private void partition(SimMember member) {
        int count = world.members.size();
        if (count < 2) {
            return;
        }
        PartitionShape shape = random.of(List.of(PartitionShape.values()));
        world.tell("partition " + shape);
        world.coverage.met(shape.mark());
        long lengthNs = SECOND_NS / 20 + random.skewed(5 * SECOND_NS);
        for (PartitionShape.Step step : shape.script(count, member.id - 1, lengthNs, random)) {
            world.events.at(
                    world.nowNs() + step.afterNs(),
                    () -> world.cut(step.fromOrdinal(), step.toOrdinal(), step.isCut()));
        }
    }

    private void clog() {
        int[] pair = pair();
        if (pair != null) {
            world.tell("clog " + pair[0] + " to " + pair[1]);
            world.coverage.met(CoverageMark.CLOGGED);
            long untilNs = world.nowNs() + random.skewed(5 * SECOND_NS);
            world.packets.clog(RaftWorld.identity(pair[0]), RaftWorld.identity(pair[1]), untilNs);
        }
    }

    private void sever() {
        int[] pair = pair();
        if (pair != null) {
            world.tell("sever " + pair[0] + " and " + pair[1]);
            world.coverage.met(CoverageMark.SEVERED);
            world.network.sever(RaftWorld.identity(pair[0]), RaftWorld.identity(pair[1]));
        }
    }

    private int @Nullable [] pair() {
        int count = world.members.size();
        if (count < 2) {
            return null;
        }
        int first = random.below(count);
        int second = (first + 1 + random.below(count - 1)) % count;
        return new int[] {first + 1, second + 1};
    }

    /**
     * The machine's monotonic clock stops as well. Its connections end, and are restored some time after it resumes.
     */
    private void suspend(SimMember member) {
        world.tell(member, "is suspended, and its clock with it");
        world.coverage.met(CoverageMark.SUSPENDED);
        long lengthNs = random.between(SECOND_NS / 2, 4 * SECOND_NS);
        member.clock.stop();
        breakOff(member, lengthNs + random.below((int) SECOND_NS));
        standStill(member, lengthNs);
    }

    private void breakOff(SimMember member, long lengthNs) {
        for (SimMember other : world.members) {
            if (other != member) {
                world.cut(other.id - 1, member.id - 1, true);
                world.events.at(world.nowNs() + lengthNs, () -> world.cut(other.id - 1, member.id - 1, false));
            }
        }
    }

    private void stall(SimMember member) {
        SimMember.Slot slot = random.of(member.slots);
        world.tell(member, "has a thread that hangs: " + slot.agent.roleName());
        world.coverage.met(CoverageMark.STALLED);
        slot.readyNs = Math.max(slot.readyNs, world.nowNs() + random.skewed(3 * SECOND_NS));
        slot.setAwake(true);
    }

    private void pause(SimMember member) {
        world.tell(member, "stands still");
        world.coverage.met(CoverageMark.PAUSED);
        long longestNs = random.hits(100) ? 60 * SECOND_NS : 4 * SECOND_NS;
        standStill(member, 1 + random.skewed(longestNs));
    }

    private void standStill(SimMember member, long lengthNs) {
        member.pausedUntilNs = world.nowNs() + lengthNs;
        world.events.at(member.pausedUntilNs, () -> {
            if (!member.isPaused(world.nowNs())) {
                member.clock.goOn();
            }
            member.wake(world.nowNs());
        });
    }
}
