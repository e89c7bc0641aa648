package dev.steppe.demo;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.StateView;
import dev.steppe.text.DurationText;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Carries out the steps of a script: requests of an operator, and faults. Owned by the thread that runs the script. */
final class ScriptOperator {
    private static final int ATTEMPTS = 5;

    private final ScriptRegions regions;
    private final RolloutHistory history;
    private final ScriptJob job;
    private final SortedMap<String, String> defaults;
    private final TreeMap<String, Long> planned = new TreeMap<>();
    private long version = -1;

    /** @param defaults settings of every submission that has no others */
    ScriptOperator(ScriptRegions regions, RolloutHistory history, ScriptJob job, SortedMap<String, String> defaults) {
        this.regions = regions;
        this.history = history;
        this.job = job;
        this.defaults = defaults;
    }

    /** The newest version that was accepted; -1 before the first. */
    long version() {
        return version;
    }

    /** Does what the step says, and waits for the response: empty, or why it was refused. */
    String carryOut(ScriptStep step) throws OperatingFault {
        String region = step.operand(0);
        return switch (step.verb()) {
            case SUBMIT -> submit(step);
            case RACE -> race(step);
            case PLAN -> {
                plan();
                yield "";
            }
            case RETRY -> submitAgain(newest());
            case REVERT -> submitAgain(earlier(step.operand(0)));
            case HOLD, RESUME, RELEASE, ABORT -> command(step.verb().text(), region);
            case UNBLOCK -> steer(region, RolloutVerb.UNBLOCK);
            case FAIL -> steer(region, RolloutVerb.FAIL);
            case PROMOTE -> propose(region, new Command.PromoteDeployment(deployment(region), List.of()));
            case SCALE ->
                propose(
                        region,
                        new Command.ScaleGroup(
                                ScriptJob.KEY,
                                ScriptJob.GROUP,
                                Integer.parseInt(step.operand(1)),
                                Command.ANY_INDEX,
                                0));
            case STOP -> stop(region.isEmpty() ? history.regions() : List.of(region));
            case DISPATCH ->
                propose(region, new Command.Dispatch(ScriptJob.KEY, new TreeMap<>(), Opaque.NONE, regions.wallMs()));
            case DRAIN -> drain(region);
            default -> {
                disturb(step, region);
                yield "";
            }
        };
    }

    private void disturb(ScriptStep step, String region) throws OperatingFault {
        switch (step.verb()) {
            case BREAK -> regions.health(region).breakRelease(step.operand(1));
            case MEND -> regions.health(region).mend();
            case MUTE -> regions.health(region).mute(true);
            case UNMUTE -> regions.health(region).mute(false);
            case CUT -> regions.cut(region);
            case JOIN -> regions.join(region);
            case DOWN -> {
                if (step.operands().size() > 1) {
                    regions.stopLeader(region);
                } else {
                    regions.stop(region);
                }
            }
            case UP -> regions.start(region);
            case CLOCK -> {
                String by = step.operand(1);
                long nanos = DurationText.nanosOf(by.startsWith("-") ? by.substring(1) : by);
                regions.setClock(region, TimeUnit.NANOSECONDS.toMillis(by.startsWith("-") ? -nanos : nanos));
            }
            default -> {
                // It only asks or waits.
            }
        }
    }

    /** What a question shows about {@code requested}, the version of the last submission. */
    String response(ScriptVerb question, long requested) {
        List<String> names = history.regions();
        return switch (question) {
            case RUNS -> String.join(" ", names.stream().map(history::running).toList());
            case COUNTS ->
                String.join(
                        " ",
                        names.stream()
                                .map(region ->
                                        String.valueOf(history.live(region).size()))
                                .toList());
            case HEALTHY ->
                String.join(
                        " ",
                        names.stream()
                                .map(region -> String.valueOf(history.healthyCount(region, requested)))
                                .toList());
            case CHILDREN ->
                String.join(
                        " ",
                        names.stream()
                                .map(region -> String.valueOf(history.childCount(region)))
                                .toList());
            case ORDER -> String.join(" ", history.order(requested));
            case MOST -> String.valueOf(history.mostRunning(requested));
            default -> String.valueOf(regions.registrationRequests(rolloutId(requested)));
        };
    }

    private String rolloutId(long requested) {
        for (String region : history.regions()) {
            StateView view = history.view(region);
            for (Deployment deployment : view == null ? List.<Deployment>of() : view.deploymentsOfJob(ScriptJob.KEY)) {
                RolloutMembership membership = deployment.membership();
                if (membership != null && deployment.version().jobVersion() == requested) {
                    return membership.rolloutId();
                }
            }
        }
        return "";
    }

    private String submit(ScriptStep step) throws OperatingFault {
        TreeMap<String, String> settings = new TreeMap<>(defaults);
        settings.putAll(step.settings());
        String at = settings.remove("at");
        boolean isPlanned = settings.remove("planned") != null;
        Job submission = job.submission(step.operand(0), settings);
        if (isPlanned) {
            return submitted(request(
                    regions.reachable(),
                    requestId ->
                            new GatewayMessage.SubmitRollout(requestId, submission, planned, false, regions.wallMs())));
        }
        return submitted(request(at == null ? regions.reachable() : at, submitting(submission)));
    }

    /** Remembers the check index of the job in each region, as a plan over all regions shows them. */
    private void plan() {
        for (String region : history.regions()) {
            StateView view = history.view(region);
            JobVersion current = view == null ? null : view.job(ScriptJob.KEY);
            planned.put(region, current == null ? 0 : current.indexes().jobModifyIndex());
        }
    }

    private LongFunction<Ask> submitting(Job submission) {
        return requestId -> new GatewayMessage.Submit(requestId, submission, Command.ANY_INDEX, regions.wallMs());
    }

    /** Two submissions at once; one of them may be refused. */
    private String race(ScriptStep step) throws OperatingFault {
        CompletableFuture<Answer> first =
                regions.request(step.operand(1), submitting(job.submission(step.operand(0), defaults)));
        CompletableFuture<Answer> second =
                regions.request(step.operand(3), submitting(job.submission(step.operand(2), defaults)));
        String left = submitted(first.join());
        String right = submitted(second.join());
        return left.isEmpty() || right.isEmpty() ? "" : left;
    }

    private @Nullable Job newest() {
        StateView view = history.view(regions.reachable());
        StagedSpec staged = view == null ? null : view.staged(ScriptJob.KEY);
        JobVersion current = view == null ? null : view.job(ScriptJob.KEY);
        return staged != null ? staged.spec() : current == null ? null : current.spec();
    }

    private @Nullable Job earlier(String release) {
        StateView view = history.view(regions.reachable());
        Job found = null;
        for (JobVersion version : view == null ? List.<JobVersion>of() : view.jobVersions(ScriptJob.KEY)) {
            found = version.spec().name().equals(release) ? version.spec() : found;
        }
        return found;
    }

    /** Submits what {@code copy}, a region's copy, was made from. */
    private String submitAgain(@Nullable Job copy) throws OperatingFault {
        Job submission = copy == null ? null : Interpolation.submissionOf(copy);
        return submission == null
                ? "refused: region " + regions.reachable() + " does not keep this release"
                : submitted(request(
                        regions.reachable(),
                        requestId -> new GatewayMessage.SubmitRollout(
                                requestId, submission, Collections.emptySortedMap(), true, regions.wallMs())));
    }

    private String command(String verb, String region) throws OperatingFault {
        TreeMap<String, String> arguments = new TreeMap<>();
        if (!region.isEmpty()) {
            arguments.put("region", region);
        }
        return outcome(request(
                regions.reachable(),
                requestId -> new GatewayMessage.CommandRollout(requestId, ScriptJob.KEY, verb, arguments)));
    }

    private String steer(String region, RolloutVerb verb) throws OperatingFault {
        return outcome(request(region, requestId -> new GatewayMessage.Steer(requestId, ScriptJob.KEY, verb)));
    }

    private String propose(String region, Command command) throws OperatingFault {
        return outcome(request(region, requestId -> new GatewayMessage.Propose(requestId, command)));
    }

    private String stop(List<String> stopped) throws OperatingFault {
        String refusal = "";
        for (String region : stopped) {
            String result = propose(region, new Command.StopJob(ScriptJob.KEY));
            refusal = refusal.isEmpty() ? result : refusal;
        }
        return refusal;
    }

    private long deployment(String region) {
        StateView view = history.view(region);
        List<Deployment> all = view == null ? List.of() : view.deploymentsOfJob(ScriptJob.KEY);
        return all.isEmpty() ? 0 : all.get(all.size() - 1).id();
    }

    private String drain(String region) throws OperatingFault {
        List<Allocation> live = history.live(region);
        return live.isEmpty()
                ? "refused: nothing runs in region " + region
                : propose(region, new Command.DrainNodes(List.of(live.get(0).nodeId()), DrainSpec.atOnce()));
    }

    /** Repeats the request while no server leads, or if a leader was lost meanwhile: every request may be repeated. */
    private Answer request(String region, LongFunction<Ask> request) throws OperatingFault {
        Answer response = regions.request(region, request).join();
        for (int i = 1; i < ATTEMPTS && isOpen(response); i++) {
            response = regions.request(region, request).join();
        }
        return response;
    }

    private static boolean isOpen(Answer response) {
        return response instanceof GatewayMessage.Busy || response instanceof GatewayMessage.Unknown;
    }

    private String submitted(Answer response) {
        if (response instanceof GatewayMessage.Accepted accepted) {
            version = Math.max(version, accepted.version());
        }
        return outcome(response);
    }

    private static String outcome(Answer response) {
        if (response instanceof GatewayMessage.Accepted) {
            return "";
        }
        if (response instanceof GatewayMessage.Rollout rollout) {
            return rollout.problem().isEmpty() ? "" : "refused: " + rollout.problem();
        }
        if (response instanceof GatewayMessage.Refused refused) {
            return "refused: " + refused.sentence();
        }
        return response instanceof GatewayMessage.Unknown unknown ? "unknown: " + unknown.sentence() : "busy";
    }
}
