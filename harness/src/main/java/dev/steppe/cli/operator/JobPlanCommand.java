package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.JobPlan;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.options.JobFileArgument;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code steppe job plan}: what {@code job run} would change, in each region. */
@Command(
        name = "plan",
        description = "Shows what a submission would change, and changes nothing.",
        exitCodeOnExecutionException = JobPlanCommand.ERROR_EXIT_CODE,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:nothing would change", "1:something would change", "255:an error"})
final class JobPlanCommand extends RemoteCommand {
    static final int ERROR_EXIT_CODE = 255;

    @Mixin
    private JobFileArgument file = new JobFileArgument();

    JobPlanCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        JobFileArgument.Submission submission = file.read();
        String id = submission.job().key().id();
        AgentClient own = JobDestination.of(agent, submission);
        List<String> regions = submission.regions().isEmpty() ? List.of(own.region()) : submission.regions();
        submission.body().put("Diff", true);
        Map<String, JsonNode> responses = new LinkedHashMap<>();
        Map<String, JobPlan> plans = new LinkedHashMap<>();
        for (String region : regions) {
            JsonNode json = own.inRegion(region).put("/v1/job/" + AgentClient.encoded(id) + "/plan", submission.body());
            responses.put(region, json);
            plans.put(region, ApiJson.read(json, JobPlan.class));
        }
        // A region that is new to the job does not know which regions the version drops.
        responses.values().stream()
                .flatMap(response -> response.path("Warnings").asText("").lines())
                .distinct()
                .forEach(line -> output().warn("warning: " + line));
        boolean isChange = plans.values().stream().anyMatch(PlanText::changesSomething);
        print(
                root -> {
                    root.put("jobId", id).put("changes", isChange);
                    root.put("checkIndex", checkIndex(plans));
                    responses.forEach((region, plan) -> root.withArrayProperty("plans")
                            .addObject()
                            .put("region", region)
                            .set("plan", plan));
                },
                text -> {
                    plans.forEach((region, plan) -> {
                        if (!region.isEmpty()) {
                            text.line("region " + region);
                        }
                        PlanText.print(plan, text);
                    });
                    if (plans.size() > 1) {
                        text.line("to submit exactly this: job run --check-index " + checkIndex(plans));
                    }
                });
        return isChange ? 1 : 0;
    }

    /** What {@code job run --check-index} takes. */
    private static String checkIndex(Map<String, JobPlan> plans) {
        if (plans.size() == 1) {
            return Long.toString(plans.values().iterator().next().jobModifyIndex());
        }
        List<String> parts = new ArrayList<>();
        plans.forEach((region, plan) -> parts.add(region + ":" + plan.checkIndex()));
        return String.join(",", parts);
    }
}
