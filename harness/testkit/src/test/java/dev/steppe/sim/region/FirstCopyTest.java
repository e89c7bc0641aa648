package dev.steppe.sim.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.job.Job;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.replication.Authority;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Until it has copied the authoritative region, a region cannot know whether the federation uses ACLs. */
final class FirstCopyTest {
    private final RegionWorld world = new RegionRun(
                    Course.of(new TreeMap<>(Map.of(Setting.REGIONS, 1))), Rates.NONE, 0, null, SimPlugin.OWN)
            .world();
    private final SimRegion source = world.regions().get(0);
    private final SimRegion follower = world.regions().get(1);
    private final Job rollout =
            SimJobs.app("r1", world.setting(), world.setting().regions());
    private final List<Answer> responses = new ArrayList<>();

    @BeforeEach
    void start() {
        world.regions().forEach(SimRegion::start);
        world.run(2_000, () -> false);
    }

    private void submitAsClient(SimRegion region, Job job) {
        region.request(new GatewayMessage.Submit(0, job, Command.ANY_INDEX, 0), true, responses::add);
    }

    private Answer response() {
        assertTrue(world.run(30_000, () -> !responses.isEmpty()));
        return responses.remove(0);
    }

    /** Until now the source has not known that it is authoritative, and has published nothing. */
    private void copy() {
        source.replicateFrom(source.name());
        assertTrue(world.run(30_000, () -> ReplicationStatus.COMPLETED.stored(follower.view(), "") != null));
    }

    @Test
    void acceptsNoJobOfAnotherRegionBeforeIt() {
        follower.replicateFrom(source.name());
        submitAsClient(source, rollout);
        assertEquals(
                "Permission denied in region " + follower.name() + ": the region awaits its first copy of the"
                        + " authoritative region, or the bootstrap of its ACLs",
                assertInstanceOf(Refused.class, response()).sentence());
        assertNull(follower.view().staged(SimJobs.APP));

        copy();
        submitAsClient(source, rollout);
        assertInstanceOf(Accepted.class, response());
    }

    @Test
    void aJobOfAnotherRegionWaitsBrieflyForIt() {
        follower.replicateFrom(source.name());
        world.run(2_000, () -> false); // The next pull is due in a second.
        submitAsClient(source, rollout);
        assertFalse(world.run(700, () -> !responses.isEmpty()));
        copy();
        assertInstanceOf(Accepted.class, response());
    }

    /** As in a region that was authoritative itself. */
    @Test
    void aGlobalTokenThatIsDeletedBeforeItDoesNotComeBack() {
        String accessorId = new UUID(0, 1).toString();
        AclToken token = new AclToken(
                accessorId,
                Secrets.hash("secret"),
                AclToken.Spec.management("ci").global(),
                0,
                0);
        for (SimRegion region : world.regions()) {
            write(region, List.of(AclTables.TOKENS.put(accessorId, token, Command.ANY_INDEX)));
        }
        follower.replicateFrom(source.name());
        write(follower, new Authority(follower.name(), source.name()).tokenDeletion(follower.view(), accessorId, ""));

        copy();
        assertNull(AclTables.TOKENS.stored(follower.view(), accessorId));
        assertTrue(world.run(30_000, () -> AclTables.TOKENS.stored(source.view(), accessorId) == null));
    }

    private void write(SimRegion region, List<Write> writes) {
        region.request(new GatewayMessage.Propose(0, new Command.WriteKeyValues(writes)), false, responses::add);
        assertInstanceOf(Accepted.class, response());
    }

    @Test
    void acceptsNoJobFromTheCertificateOfAClientBeforeIt() {
        follower.replicateFrom(source.name());
        submitAsClient(follower, LocalJobs.job(0, 1));
        assertEquals(
                RefusalCode.REQUEST_FORBIDDEN,
                assertInstanceOf(Refused.class, response()).refusal().code());

        copy();
        submitAsClient(follower, LocalJobs.job(0, 1));
        assertInstanceOf(Accepted.class, response());
    }
}
