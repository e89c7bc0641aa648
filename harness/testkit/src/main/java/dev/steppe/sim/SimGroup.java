package dev.steppe.sim;

import dev.steppe.fault.Coverage;
import dev.steppe.fault.Nemesis;
import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.raft.api.RaftConfig;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The machines, disks and network of the Raft simulation, for a world that runs another {@link ServerProgram} on them
 * and decides about faults itself. The rules of the log are checked after every event. Members are numbered from 1.
 */
public final class SimGroup {
    private static final long HEALTHY_DELAY_NS = 200_000;

    private final RaftWorld world;

    /** A group whose servers are not started yet. {@code random} orders the events that are possible at once. */
    public SimGroup(Swarm swarm, RaftConfig.Limits limits, SeededRandom random, Trace trace, ServerProgram program) {
        world = new RaftWorld(swarm, random, RandomSettings.unchanging(limits), trace, program);
    }

    public void start() {
        world.openAll();
    }

    /** Whether every member votes. Before that, the loss of a member may stop the group for good. */
    public boolean isFounded() {
        return world.isFounded();
    }

    public long nowNs() {
        return world.nowNs();
    }

    public Coverage coverage() {
        return world.coverage;
    }

    /** Schedules {@code action} after the current event. */
    public void after(long delayMs, Runnable action) {
        world.events.at(world.nowNs() + TimeUnit.MILLISECONDS.toNanos(delayMs), action);
    }

    /** Runs the events before {@code endNs}, or until {@code isDone}, which is tested after each event. */
    public void runUntil(long endNs, BooleanSupplier isDone) {
        world.run(endNs, isDone);
    }

    /** Wakes the agents of a member that has received something from outside the group. */
    public void wake(int memberId) {
        world.member(memberId).wake(world.nowNs());
    }

    /** Draws the details of a fault of a member or of the network; empty if the member is down. */
    public Optional<Fault> draw(Nemesis nemesis, int memberId, SeededRandom random) {
        return world.find(memberId)
                .filter(SimMember::isUp)
                .map(member -> new RandomFaults(world, random).draw(nemesis, member));
    }

    /** Executes a fault. */
    public void inject(Fault fault) {
        new FaultInjector(world).inject(fault);
    }

    /** Ends the faults of all machines and of the network, and starts the members that are down. */
    public void heal() {
        world.tell("all servers are healed");
        world.packets.calm(HEALTHY_DELAY_NS);
        world.healAll();
        for (SimMember member : world.members) {
            member.cancelDiskFaults();
            member.pausedUntilNs = 0;
            member.slots.forEach(slot -> slot.readyNs = world.nowNs());
            member.wake(world.nowNs());
            world.open(member);
        }
    }

    /** Adds the final state to the trace. */
    public void conclude() {
        world.conclude();
    }
}
