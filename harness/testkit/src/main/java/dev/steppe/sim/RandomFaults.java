package dev.steppe.sim;

import dev.steppe.fault.Nemesis;
import dev.steppe.fault.PartitionShape;
import dev.steppe.fault.SeededRandom;
import dev.steppe.raft.core.RaftCore;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Draws the details of {@link Fault}s. It only reads the world. */
final class RandomFaults {
    private static final int SUSPENDED_PERMILLE = 250;
    private static final int PAGE_BYTES = 4_096;
    /** Headers and the first entries are at the beginning of a file. */
    private static final int HEAD_BYTES = 8_192;

    private final RaftWorld world;
    private final SeededRandom random;

    RandomFaults(RaftWorld world, SeededRandom random) {
        this.world = world;
        this.random = random;
    }

    /** Draws the faults of the swarm at random times. In a quarter of the runs, machines are suspended too. */
    void start(Script script) {
        List<Nemesis> weighted = world.swarm.nemeses().stream()
                .flatMap(nemesis -> Collections.nCopies(nemesis.weight(), nemesis).stream())
                .toList();
        if (!weighted.isEmpty()) {
            schedule(script, weighted, random.hits(SUSPENDED_PERMILLE));
        }
        if (world.settings.isSpeculative()) {
            isolateLeaders(script);
        }
    }

    private void schedule(Script script, List<Nemesis> weighted, boolean suspends) {
        script.after(1 + TimeUnit.NANOSECONDS.toMillis(random.between(0, 2 * world.swarm.nemesisGapNs())), () -> {
            List<SimMember> alive =
                    world.members.stream().filter(SimMember::isUp).toList();
            if (!alive.isEmpty()) {
                SimMember victim = victim(alive);
                boolean isSuspended = suspends && random.hits(SUSPENDED_PERMILLE);
                script.act((Record) (isSuspended ? suspension(victim) : draw(random.of(weighted), victim)));
            }
            schedule(script, weighted, suspends);
        });
    }

    /** Keeps deposing leaders that go on running and accepting commands, so that their logs are truncated. */
    private void isolateLeaders(Script script) {
        long heartbeatMs = world.swarm.pace().heartbeatMs();
        script.after(random.between(10 * heartbeatMs, 60 * heartbeatMs), () -> {
            for (SimMember member : world.running()) {
                if (isLeading(member)) {
                    long durationMs = random.between(10 * heartbeatMs, 30 * heartbeatMs);
                    script.act(new Fault.Isolate(world.numberOf(member), durationMs));
                }
            }
            isolateLeaders(script);
        });
    }

    /** Often a leader, whose state is the most interesting. */
    private SimMember victim(List<SimMember> alive) {
        List<SimMember> leading = alive.stream().filter(RandomFaults::isLeading).toList();
        return leading.isEmpty() || random.hits(500) ? random.of(alive) : random.of(leading);
    }

    private static boolean isLeading(SimMember member) {
        return member.node().inspection().core().role() == RaftCore.Role.LEADER;
    }

    /** A fault of this kind for a running member, or for the network. */
    Fault draw(Nemesis nemesis, SimMember victim) {
        int member = world.numberOf(victim);
        return switch (nemesis) {
            case KILL -> new Fault.Kill(member, restart());
            case POWER_LOSS -> new Fault.PowerLoss(member, restart());
            case POWER_LOSS_EVERYWHERE ->
                new Fault.Blackout(world.members.stream()
                        .map(each -> new Fault.PowerLoss(each.id, restart()))
                        .toList());
            case CRASH_AT_DISK_STEP -> new Fault.CrashAtDisk(member, random.below(20));
            case FAILED_FORCE -> new Fault.FailForce(member, random.below(10), random.hits(500));
            case FULL_DISK -> new Fault.FillDisk(member, random.skewed(128 << 10), 1 + random.skewed(8_000));
            case SLOW_DISK -> new Fault.SlowDisk(member, random.skewed(random.hits(100) ? 60_000 : 3_000));
            case LYING_DISK -> new Fault.LyingDisk(member, random.below(10));
            case ROT -> rot(victim);
            case MISDIRECTED_WRITE -> misdirection(victim);
            case PARTITION -> partition(victim);
            case CLOG, SEVER -> ofConnection(nemesis);
            case PAUSE -> new Fault.Pause(member, 1 + random.skewed(random.hits(100) ? 60_000 : 4_000));
            case STALL -> new Fault.Stall(member, random.of(victim.slots).agent.roleName(), random.skewed(3_000));
            case ROT_UNDERFOOT -> rotUnderfoot(victim);
            case FLIPPED_FRAMES -> new Fault.FlipFrames();
            case CLOCK_JUMP -> new Fault.JumpClock(member, random.skewed(600_000));
            case WIPE -> new Fault.Wipe(member, restart());
        };
    }

    private Fault.Restart restart() {
        return new Fault.Restart(random.skewed(3_000), random.hits(100) ? 1 + random.below(6) : 0);
    }

    private Fault rot(SimMember victim) {
        String file = random.of(victim.disk.names());
        return new Fault.Rot(world.numberOf(victim), random.hits(500), file, bitOffset(victim, file, 500), restart());
    }

    private Fault rotUnderfoot(SimMember victim) {
        List<String> segments = victim.disk.names().stream()
                .filter(name -> name.startsWith("segments/"))
                .toList();
        if (segments.isEmpty()) {
            return rot(victim);
        }
        String file = random.of(segments);
        return new Fault.RotUnderfoot(world.numberOf(victim), file, bitOffset(victim, file, 700));
    }

    private int bitOffset(SimMember victim, String file, int headPermille) {
        int lengthBytes = Math.max(1, victim.disk.lengthBytes(file));
        return random.below(Byte.SIZE * (random.hits(headPermille) ? Math.min(HEAD_BYTES, lengthBytes) : lengthBytes));
    }

    private Fault misdirection(SimMember victim) {
        String file = random.of(victim.disk.names());
        int pageCount = Math.max(1, Math.min(16, victim.disk.lengthBytes(file) / PAGE_BYTES));
        int member = world.numberOf(victim);
        return new Fault.Misdirect(
                member, random.hits(500), file, random.below(pageCount), random.below(pageCount), restart());
    }

    private Fault partition(SimMember victim) {
        int count = world.members.size();
        PartitionShape shape = random.of(List.of(PartitionShape.values()));
        long lengthNs = TimeUnit.MILLISECONDS.toNanos(50 + random.skewed(5_000));
        return new Fault.Partition(shape, count < 2 ? List.of() : shape.script(count, victim.id - 1, lengthNs, random));
    }

    private Fault ofConnection(Nemesis nemesis) {
        int count = world.members.size();
        int from = 1 + random.below(count);
        int to = 1 + (from + random.below(Math.max(1, count - 1))) % count;
        return nemesis == Nemesis.CLOG ? new Fault.Clog(from, to, random.skewed(5_000)) : new Fault.Sever(from, to);
    }

    private Fault suspension(SimMember victim) {
        long durationMs = random.between(500, 4_000);
        return new Fault.Suspend(world.numberOf(victim), durationMs, durationMs + random.below(1_000));
    }
}
