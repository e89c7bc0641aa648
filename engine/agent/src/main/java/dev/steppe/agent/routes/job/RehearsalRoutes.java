package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.NOT_IMPLEMENTED;
import static dev.steppe.agent.http.HttpStatus.TOO_MANY_REQUESTS;

import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.log.AgentLog;
import dev.steppe.agent.object.ApiRehearsal;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.JobRequest;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.StrategyFields;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Routes that simulate a rollout. One rehearsal runs at a time, on a thread that ends with it. */
public final class RehearsalRoutes {
    private static final String PATH = "/v1/rehearsal";

    private final @Nullable Rehearser rehearser;
    private final StrategyFields strategyDefaults;
    private final ThreadFactory threads = new NamedThreads("api-rehearsal", HaltSwitch.log());
    private final Semaphore turn = new Semaphore(1);

    /** {@code rehearser} is null in a program without the simulator. */
    public RehearsalRoutes(@Nullable Rehearser rehearser, StrategyFields strategyDefaults) {
        this.rehearser = rehearser;
        this.strategyDefaults = strategyDefaults;
    }

    public List<Route> routes() {
        return List.of(
                Route.report(
                                PATH,
                                "tells whether this server rehearses rollouts, and within which limits",
                                ApiRehearsal.Limits.class,
                                call -> RehearsalRequest.limits(rehearser != null))
                        .needs(Rule.FILTERED),
                Route.write(
                                "PUT",
                                PATH,
                                "simulates the rollout of a job under faults, and changes nothing",
                                ApiRehearsal.class,
                                this::rehearse)
                        .needs(Rule.anywhere(Capability.PLAN_JOB).or(Rule.anywhere(Capability.REGISTER_JOB)))
                        .reading(RehearsalRequest.FIELDS));
    }

    private CompletionStage<Written> rehearse(Call call) {
        Job job = job(call);
        String namespace = job.key().namespace();
        Call.require(call.rights().allows(Capability.PLAN_JOB, namespace)
                || call.rights().allows(Capability.REGISTER_JOB, namespace));
        return start(RehearsalRequest.scenario(strategyDefaults.complete(job), call.json()));
    }

    private static Job job(Call call) {
        try {
            JobRequest request =
                    JobRequest.read(call.body().bytes(), call.query().text("namespace"));
            if (request.reading() instanceof JobReading.Accepted accepted) {
                return accepted.job();
            }
            throw new RequestRefused(BAD_REQUEST, String.join("\n", request.problems()));
        } catch (JobRequest.Malformed malformed) {
            throw new RequestRefused(BAD_REQUEST, String.valueOf(malformed.getMessage()));
        }
    }

    CompletionStage<Written> start(Rehearser.Scenario scenario) {
        if (rehearser == null) {
            throw new RequestRefused(
                    NOT_IMPLEMENTED, "this agent has no simulator: use steppe rehearse on your own machine");
        }
        if (!turn.tryAcquire()) {
            throw new RequestRefused(TOO_MANY_REQUESTS, "another rehearsal is running: try again in a few seconds");
        }
        return CompletableFuture.supplyAsync(
                        () -> run(rehearser, scenario),
                        task -> threads.newThread(task).start())
                .whenComplete((written, fault) -> turn.release());
    }

    private static Written run(Rehearser rehearser, Rehearser.Scenario scenario) {
        // The processor time of this new thread: a busy machine must not change the result.
        ThreadMXBean clock = ManagementFactory.getThreadMXBean();
        long budgetNs = TimeUnit.MILLISECONDS.toNanos(RehearsalRequest.COMPUTE_MAX_MS);
        AgentLog.mute(true); // Operators would take the warnings of simulated servers for real.
        try {
            return new Written(0, rehearser.rehearse(scenario, () -> clock.getCurrentThreadCpuTime() > budgetNs));
        } catch (OperatingFault fault) {
            throw new RequestRefused(BAD_REQUEST, String.valueOf(fault.getMessage()));
        } finally {
            AgentLog.mute(false);
        }
    }
}
