package dev.steppe.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FaultBudgetTest {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    private final RaftWorld world = QuorumDamageTest.worldUnderLoad(3, 1);
    private final SimMember member = world.member(1);

    private boolean isQuarantined() {
        return member.node().inspection().core().isQuarantined();
    }

    private void awaitRefill() {
        world.run(world.nowNs() + TIMEOUT_NS, () -> !isQuarantined());
        assertFalse(isQuarantined(), "nobody refills it");
    }

    @Test
    void trustsRefilledMember() {
        assertTrue(world.faultBudget.isSound(1));
        QuorumDamageTest.damage(world, member);
        assertFalse(world.faultBudget.isSound(1));
        assertFalse(world.faultBudget.mayDamage(world.member(2)));
        awaitRefill();
        assertTrue(world.faultBudget.isSound(1));
    }

    /** A fault that occurs during a quarantine is not repaired by the end of that quarantine. */
    @Test
    void distrustsMemberDamagedDuringRefill() {
        QuorumDamageTest.damage(world, member);
        world.checker.tainted(1);
        awaitRefill();
        assertFalse(world.faultBudget.isSound(1));
        for (int seed = 0; seed < 20; seed++) {
            List<SimMember> core = new LivenessPhase(world, new Clients(world)).drawCore();
            assertTrue(core.contains(world.member(2)) && core.contains(world.member(3)), "no majority that can work");
        }
        QuorumDamageTest.damage(world, member);
        awaitRefill();
        assertTrue(world.faultBudget.isSound(1));
    }

    /** Only a power loss reveals that the disk has dropped data; the end of a process does not. */
    @Test
    void distrustsMemberThatLostUnforcedDataToPowerLoss() {
        member.hasLied = true;
        QuorumDamageTest.damage(world, member);
        awaitRefill();
        assertFalse(world.faultBudget.isSound(1));
        world.losePower(member, world.drawFate());
        QuorumDamageTest.damage(world, member);
        awaitRefill();
        assertTrue(world.faultBudget.isSound(1));
    }
}
