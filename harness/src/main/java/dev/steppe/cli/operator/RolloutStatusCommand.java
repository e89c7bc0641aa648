package dev.steppe.cli.operator;

import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiRollout;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.rollout.RolloutReport.RegionPart;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe rollout status}: the newest rollout of a job in all of its regions, from any of them. */
@Command(name = "status", description = "Shows the regions of a job in the order of its rollout.")
final class RolloutStatusCommand extends RemoteCommand {
    private static final long FOLLOW_MS = 1_000;
    private static final List<String> FINAL =
            List.of("successful", "failed", "cancelled", RegionPart.DEFERRED, RegionPart.DROPPED);

    @Parameters(paramLabel = "JOB", description = "Id of a job with several regions.")
    private String job = "";

    @Option(
            names = {"--follow", "-follow"},
            description = "Print every change, until all regions have ended.")
    private boolean isFollowing;

    RolloutStatusCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        String path = "/v1/rollout/" + AgentClient.encoded(job);
        ApiRollout rollout = ApiJson.read(agent.read(path), ApiRollout.class);
        String shown = "";
        while (isFollowing && !isOver(rollout)) {
            String now = RolloutTable.state(rollout);
            if (!now.equals(shown)) {
                output().progress(now);
                shown = now;
            }
            Thread.sleep(FOLLOW_MS);
            rollout = ApiJson.read(agent.read(path), ApiRollout.class);
        }
        ApiRollout last = rollout;
        print(root -> root.setAll(RolloutTable.fields(last)), text -> RolloutTable.print(last, text));
        return 0;
    }

    private static boolean isOver(ApiRollout rollout) {
        for (ApiRollout.Part region : rollout.regions()) {
            if (!FINAL.contains(region.status())) {
                return false;
            }
        }
        return true;
    }
}
