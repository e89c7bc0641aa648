package dev.steppe.sim.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.job.Job;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.sim.Course;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Permissions and the job are checked in the receiving region first: a refused request causes no message. */
final class LocalRefusalTest {
    private final RegionWorld world =
            new RegionRun(Setting.calm(3), Course.of(List.of()), 0, null, SimPlugin.OWN).world();

    private Answer send(GatewayMessage.Ask request) {
        List<Answer> responses = new ArrayList<>();
        world.regions().get(0).request(request, false, responses::add);
        assertTrue(world.run(30_000, () -> !responses.isEmpty()));
        return responses.get(0);
    }

    private String issue(AclToken.Spec spec) {
        AclToken token =
                new AclToken(new UUID(0, spec.name().length()).toString(), Secrets.hash(spec.name()), spec, 0, 0);
        Command write =
                new Command.WriteKeyValues(List.of(AclTables.TOKENS.put(token.accessorId(), token, Command.ANY_INDEX)));
        assertInstanceOf(GatewayMessage.Accepted.class, send(new GatewayMessage.Propose(0, write)));
        return token.secretHash();
    }

    private Answer submit(String tokenHash, Job job) {
        return send(new GatewayMessage.WithToken(tokenHash, new GatewayMessage.Submit(0, job, Command.ANY_INDEX, 0)));
    }

    private static RefusalCode codeOf(Answer response) {
        return assertInstanceOf(GatewayMessage.Refused.class, response)
                .refusal()
                .code();
    }

    @Test
    void noMessageLeavesForARefusedTokenOrAnInvalidJob() {
        world.regions().forEach(SimRegion::start);
        world.run(2_000, () -> false);
        String local = issue(AclToken.Spec.management("local"));
        String global = issue(AclToken.Spec.management("global").global());
        String powerless = issue(AclToken.Spec.client("powerless", "missing").global());
        Job job = SimJobs.app("r1", world.setting(), world.setting().regions());
        Job wrongMeta = job.withPlace(job.datacenters(), new TreeMap<>(Map.of("steppe_strategy_bake", "long")));
        var stop = new GatewayMessage.StopEverywhere(0, new Command.DeregisterJob(job.key(), false, 0, false), 0);
        var abort = new GatewayMessage.CommandRollout(0, job.key(), "abort", new TreeMap<>());
        long sentCount = world.sentCount();

        assertEquals(RefusalCode.PERMISSION_DENIED, codeOf(submit("", job)));
        assertEquals(RefusalCode.PERMISSION_DENIED, codeOf(submit(Secrets.hash("unknown"), job)));
        assertEquals(RefusalCode.PERMISSION_DENIED, codeOf(submit(powerless, job)));
        assertEquals(RefusalCode.GLOBAL_TOKEN_REQUIRED, codeOf(submit(local, job)));
        assertEquals(RefusalCode.GLOBAL_TOKEN_REQUIRED, codeOf(send(new GatewayMessage.WithToken(local, stop))));
        assertEquals(RefusalCode.GLOBAL_TOKEN_REQUIRED, codeOf(send(new GatewayMessage.WithToken(local, abort))));
        assertEquals(RefusalCode.JOB_INVALID, codeOf(submit(global, job.withGroups(List.of()))));
        assertEquals(RefusalCode.JOB_INVALID, codeOf(submit(global, wrongMeta)));
        world.run(10_000, () -> false);
        assertEquals(sentCount, world.sentCount());

        assertInstanceOf(GatewayMessage.Accepted.class, submit(global, job));
        assertTrue(world.sentCount() > sentCount);
    }
}
