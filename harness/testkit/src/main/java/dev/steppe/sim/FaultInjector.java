package dev.steppe.sim;

import dev.steppe.fault.CoverageMark;
import dev.steppe.fault.PartitionShape;
import dev.steppe.raft.storage.memory.MemoryDisk.AfterFailedForce;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Executes {@link Fault}s. {@link FaultBudget} limits disk faults. */
record FaultInjector(RaftWorld world) {
    private static final int PAGE_BYTES = 4_096;

    void inject(Fault fault) {
        switch (fault) {
            case Fault.Kill kill -> ifUp(kill.member(), member -> kill(member, kill.restart()));
            case Fault.PowerLoss loss -> ifUp(loss.member(), member -> losePower(member, loss.restart()));
            case Fault.Blackout blackout -> loseAllPower(blackout);
            case Fault.Pause pause -> ifUp(pause.member(), member -> pause(member, pause.durationMs()));
            case Fault.Suspend suspension -> ifUp(suspension.member(), member -> suspend(member, suspension));
            case Fault.Stall stall -> ifUp(stall.member(), member -> stall(member, stall));
            case Fault.JumpClock jump -> ifUp(jump.member(), member -> jump(member, jump.byMs()));
            case Fault.Partition partition -> partition(partition);
            case Fault.Isolate isolation ->
                world.find(isolation.member()).ifPresent(member -> world.isolate(member, isolation.durationMs()));
            case Fault.Clog clog -> clog(clog);
            case Fault.Sever sever -> sever(sever);
            case Fault.FlipFrames _ -> world.corruption.begin();
            case null, default -> injectIntoDisk(fault);
        }
    }

    private void injectIntoDisk(Fault fault) {
        switch (fault) {
            case Fault.CrashAtDisk crash ->
                ifUp(crash.member(), member -> member.crashAt(member.disk.stepCount() + crash.stepCount()));
            case Fault.FailForce failure -> ifUp(failure.member(), member -> failForce(member, failure));
            case Fault.FillDisk fill -> ifUp(fill.member(), member -> fill(member, fill));
            case Fault.SlowDisk slow -> ifUp(slow.member(), member -> slow(member, slow.durationMs()));
            case Fault.LyingDisk lie -> damage(lie.member(), member -> lie(member, lie.stepCount()));
            case Fault.Rot rot -> damage(rot.member(), member -> rot(member, rot));
            case Fault.RotUnderfoot rot -> damage(rot.member(), member -> rotUnderfoot(member, rot));
            case Fault.Misdirect misdirection ->
                damage(misdirection.member(), member -> misdirect(member, misdirection));
            case null, default -> {
                Fault.Wipe wipe = (Fault.Wipe) fault;
                ifUp(wipe.member(), member -> wipe(member, wipe.restart()));
            }
        }
    }

    private void ifUp(int number, Consumer<SimMember> fault) {
        world.find(number).filter(SimMember::isUp).ifPresent(fault);
    }

    private void damage(int number, Consumer<SimMember> fault) {
        ifUp(number, member -> {
            if (world.faultBudget.mayDamage(member)) {
                world.checker.tainted(member.id);
                fault.accept(member);
            }
        });
    }

    private long inNs(long delayMs) {
        return world.nowNs() + TimeUnit.MILLISECONDS.toNanos(delayMs);
    }

    private void kill(SimMember member, Fault.Restart restart) {
        world.coverage.met(CoverageMark.PROCESS_KILLED);
        world.kill(member);
        reopen(member, restart);
    }

    private void losePower(SimMember member, Fault.Restart restart) {
        if (world.checker.isTainted(member.id) && !world.checker.isRedundant(member.id)) {
            kill(member, restart);
            return;
        }
        world.losePower(member, world.drawFate());
        reopen(member, restart);
    }

    private void loseAllPower(Fault.Blackout blackout) {
        boolean isSpared = world.members.stream().anyMatch(member -> world.checker.isTainted(member.id));
        if (!isSpared) {
            world.coverage.met(CoverageMark.POWER_LOST_EVERYWHERE);
            blackout.losses().forEach(this::inject);
        }
    }

    private void reopen(SimMember member, Fault.Restart restart) {
        world.events.at(1 + inNs(Math.max(0, restart.afterMs())), () -> {
            if (!member.isUp() && restart.crashStep() > 0) {
                member.crashAt(member.disk.stepCount() + restart.crashStep() - 1);
            }
            world.open(member);
        });
    }

    private static void failForce(SimMember member, Fault.FailForce failure) {
        member.expectsFault = true;
        member.disk.failAt(
                member.disk.stepCount() + failure.stepCount(),
                failure.keepsPages() ? AfterFailedForce.KEPT : AfterFailedForce.REVERTED);
    }

    private void fill(SimMember member, Fault.FillDisk fill) {
        world.tell(member, "has a full disk");
        world.coverage.met(CoverageMark.DISK_FULL);
        long usedBytes =
                member.disk.names().stream().mapToLong(member.disk::lengthBytes).sum();
        member.disk.limitTo(Math.min(member.spaceBytes, usedBytes + fill.freeBytes()));
        world.events.at(inNs(fill.durationMs()), () -> {
            world.tell(member, "has space again");
            member.disk.limitTo(member.spaceBytes);
        });
    }

    private void slow(SimMember member, long durationMs) {
        world.tell(member, "has a disk that hangs");
        world.coverage.met(CoverageMark.DISK_SLOW);
        member.diskStalledUntilNs = inNs(durationMs);
    }

    private void lie(SimMember member, int stepCount) {
        world.tell(member, "has a disk that lies");
        world.coverage.met(CoverageMark.DISK_LIED);
        member.hasLied = true;
        member.disk.lieAt(member.disk.stepCount() + stepCount);
    }

    private void stop(SimMember member, boolean losesPower) {
        if (losesPower) {
            world.losePower(member, world.drawFate());
        } else {
            world.kill(member);
        }
    }

    private void rot(SimMember member, Fault.Rot rot) {
        stop(member, rot.losesPower());
        flip(member, rot.file(), rot.bitOffset(), CoverageMark.ROT);
        reopen(member, rot.restart());
    }

    /** The member may or may not read the data again. */
    private void rotUnderfoot(SimMember member, Fault.RotUnderfoot rot) {
        member.expectsFault = true;
        flip(member, rot.file(), rot.bitOffset(), CoverageMark.ROT_UNDERFOOT);
    }

    private void flip(SimMember member, String file, int bitOffset, CoverageMark mark) {
        int offset = bitOffset / Byte.SIZE;
        if (bitOffset >= 0 && offset < lengthBytes(member, file)) {
            world.coverage.met(mark);
            world.tell(member, "rots at " + offset + " of " + file);
            member.disk.flipBit(file, offset, bitOffset % Byte.SIZE);
        }
    }

    private void misdirect(SimMember member, Fault.Misdirect write) {
        stop(member, write.losesPower());
        int from = write.fromPage();
        int to = write.toPage();
        if (Math.min(from, to) >= 0 && Math.max(from, to) < lengthBytes(member, write.file()) / PAGE_BYTES) {
            world.coverage.met(CoverageMark.MISDIRECTED);
            world.tell(member, "has page " + from + " of " + write.file() + " at " + to + " too");
            byte[] content = member.disk.content(write.file());
            System.arraycopy(content, from * PAGE_BYTES, content, to * PAGE_BYTES, PAGE_BYTES);
            member.disk.putFile(write.file(), content);
        }
        reopen(member, write.restart());
    }

    private static int lengthBytes(SimMember member, String file) {
        return member.disk.names().contains(file) ? member.disk.lengthBytes(file) : 0;
    }

    private void jump(SimMember member, long byMs) {
        world.coverage.met(CoverageMark.CLOCK_JUMPED);
        world.tell(member, "has its clock ahead by " + byMs + " ms");
        member.clock.jump(TimeUnit.MILLISECONDS.toNanos(byMs));
        member.wake(world.nowNs());
    }

    private void wipe(SimMember member, Fault.Restart restart) {
        if (world.faultBudget.mayWipe(member)) {
            world.wipe(member);
            member.isLost =
                    world.faultBudget.inPlay().stream().anyMatch(membership -> membership.ordinalOf(member.id) >= 0);
            reopen(member, restart);
        }
    }

    private void partition(Fault.Partition partition) {
        world.tell("partition " + partition.shape());
        world.coverage.met(partition.shape().mark(), partition.cuts().isEmpty() ? 0 : 1);
        for (PartitionShape.Step cut : partition.cuts()) {
            if (isLink(cut.fromOrdinal() + 1, cut.toOrdinal() + 1)) {
                long atNs = world.nowNs() + cut.afterNs();
                world.events.at(atNs, () -> world.cut(cut.fromOrdinal(), cut.toOrdinal(), cut.isCut()));
            }
        }
    }

    private void clog(Fault.Clog clog) {
        if (isLink(clog.from(), clog.to())) {
            world.tell("clog " + clog.from() + " to " + clog.to());
            world.coverage.met(CoverageMark.CLOGGED);
            world.packets.clog(RaftWorld.identity(clog.from()), RaftWorld.identity(clog.to()), inNs(clog.durationMs()));
        }
    }

    private void sever(Fault.Sever sever) {
        if (isLink(sever.from(), sever.to())) {
            world.tell("sever " + sever.from() + " and " + sever.to());
            world.coverage.met(CoverageMark.SEVERED);
            world.network.sever(RaftWorld.identity(sever.from()), RaftWorld.identity(sever.to()));
        }
    }

    private boolean isLink(int from, int to) {
        return from != to && Math.min(from, to) >= 1 && Math.max(from, to) <= world.members.size();
    }

    private void suspend(SimMember member, Fault.Suspend suspension) {
        world.tell(member, "is suspended, and its clock with it");
        world.coverage.met(CoverageMark.SUSPENDED);
        member.clock.stop();
        for (SimMember other : world.members) {
            if (other != member) {
                world.cut(other.id - 1, member.id - 1, true);
                world.events.at(inNs(suspension.unreachableMs()), () -> world.cut(other.id - 1, member.id - 1, false));
            }
        }
        standStill(member, suspension.durationMs());
    }

    private void stall(SimMember member, Fault.Stall stall) {
        for (SimMember.Slot slot : member.slots) {
            if (slot.agent.roleName().equals(stall.role())) {
                world.tell(member, "has a thread that hangs for " + stall.durationMs() + " ms: " + stall.role());
                world.coverage.met(CoverageMark.STALLED);
                slot.readyNs = Math.max(slot.readyNs, inNs(stall.durationMs()));
                slot.setAwake(true);
            }
        }
    }

    private void pause(SimMember member, long durationMs) {
        world.tell(member, "stands still");
        world.coverage.met(CoverageMark.PAUSED);
        standStill(member, durationMs);
    }

    private void standStill(SimMember member, long durationMs) {
        member.pausedUntilNs = inNs(durationMs);
        world.events.at(member.pausedUntilNs, () -> {
            if (!member.isPaused(world.nowNs())) {
                member.clock.goOn();
            }
            member.wake(world.nowNs());
        });
    }
}
