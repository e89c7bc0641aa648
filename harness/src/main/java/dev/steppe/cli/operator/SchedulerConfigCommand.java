package dev.steppe.cli.operator;

import static dev.steppe.cli.operator.ReportText.onOff;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiQueue;
import dev.steppe.agent.object.SchedulerConfiguration;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** How a region schedules. */
abstract class SchedulerConfigCommand extends RemoteCommand {
    private static final String PATH = "/v1/operator/scheduler/configuration";

    private SchedulerConfigCommand() {}

    private static ObjectNode read(AgentClient agent) throws OperatingFault, InterruptedException {
        return agent.read(PATH).withObject("/SchedulerConfig");
    }

    void print(JsonNode json) {
        SchedulerConfiguration config = ApiJson.read(json, SchedulerConfiguration.class);
        SchedulerConfiguration.PreemptionConfig preemption = config.preemptionConfig();
        String after = config.reservation().after();
        ApiQueue.Policy policy = Objects.requireNonNullElse(
                config.queuePolicy(), new ApiQueue.Policy(ApiQueue.Policy.OFF, ApiQueue.Policy.OFF));
        ApiQueue.TimeLimits limits = Objects.requireNonNullElse(
                config.timeLimits(), new ApiQueue.TimeLimits(ApiQueue.Policy.OFF, ApiQueue.Policy.OFF));
        print(root -> root.set("configuration", json), text -> {
            text.line("algorithm                  " + config.schedulerAlgorithm());
            text.line("preemption for service     " + onOff(preemption.serviceSchedulerEnabled()));
            text.line("preemption for batch       " + onOff(preemption.batchSchedulerEnabled()));
            text.line("preemption for system      " + onOff(preemption.systemSchedulerEnabled()));
            text.line("preemption for sysbatch    " + onOff(preemption.sysBatchSchedulerEnabled()));
            text.line("memory oversubscription    " + onOff(config.memoryOversubscriptionEnabled()));
            text.line("reject job registration    " + onOff(config.rejectJobRegistration()));
            text.line("pause planning             " + onOff(config.pauseEvalBroker()));
            text.line("reserve nodes after        " + (after.isEmpty() ? ApiQueue.Reservation.NEVER : after));
            text.line("reserve nodes by priority  " + onOff(config.reservation().byPriority()));
            text.line("small jobs first for       " + policy.smallFirst());
            text.line("half-life of shares        " + policy.shareHalfLife());
            text.line("default time limit         " + limits.defaultLimit());
            text.line("highest time limit         " + limits.max());
        });
    }

    /** {@code steppe operator scheduler get-config} */
    @Command(name = "get-config", description = "Shows how the region schedules.")
    static final class Show extends SchedulerConfigCommand {
        Show() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            print(read(agent));
            return 0;
        }
    }

    /** {@code steppe operator scheduler set-config}: what is not named stays. */
    @Command(name = "set-config", description = "Sets how the region schedules. What is not named stays.")
    static final class Change extends SchedulerConfigCommand {
        @Option(
                names = {"--scheduler-algorithm", "-scheduler-algorithm"},
                paramLabel = "binpack|spread|fgd",
                description = "How nodes are chosen.")
        private @Nullable String algorithm;

        @Option(
                names = {"--preempt-service-scheduler", "-preempt-service-scheduler"},
                arity = "1",
                paramLabel = "true|false",
                description = "Whether service jobs may preempt others.")
        private @Nullable Boolean preemptsForService;

        @Option(
                names = {"--preempt-batch-scheduler", "-preempt-batch-scheduler"},
                arity = "1",
                paramLabel = "true|false",
                description = "Whether batch jobs may preempt others.")
        private @Nullable Boolean preemptsForBatch;

        @Option(
                names = {"--preempt-system-scheduler", "-preempt-system-scheduler"},
                arity = "1",
                paramLabel = "true|false",
                description = "Whether system jobs may preempt others.")
        private @Nullable Boolean preemptsForSystem;

        @Option(
                names = {"--preempt-sysbatch-scheduler", "-preempt-sysbatch-scheduler"},
                arity = "1",
                paramLabel = "true|false",
                description = "Whether sysbatch jobs may preempt others.")
        private @Nullable Boolean preemptsForSysbatch;

        @Option(
                names = {"--memory-oversubscription", "-memory-oversubscription"},
                arity = "1",
                paramLabel = "true|false",
                description = "Whether tasks may use more memory than they reserve.")
        private @Nullable Boolean oversubscribesMemory;

        @Option(
                names = {"--reject-job-registration", "-reject-job-registration"},
                arity = "1",
                paramLabel = "true|false",
                description = "Whether new jobs are refused.")
        private @Nullable Boolean rejectsJobs;

        @Option(
                names = {"--pause-eval-broker", "-pause-eval-broker"},
                arity = "1",
                paramLabel = "true|false",
                description = "Whether nothing is planned.")
        private @Nullable Boolean pausesPlanning;

        @Option(
                names = {"--reserve-after", "-reserve-after"},
                paramLabel = "DURATION|never",
                description = "How long a job waits before it holds the nodes that it needs.")
        private @Nullable String reserveAfter;

        @Option(
                names = {"--reserve-by-priority", "-reserve-by-priority"},
                arity = "1",
                paramLabel = "true|false",
                description = "Whether a waiting job holds nodes against jobs of lower priority at once.")
        private @Nullable Boolean reservesByPriority;

        @Option(
                names = {"--small-first", "-small-first"},
                paramLabel = "DURATION|off",
                description = "How long small, short jobs pass a waiting job of their priority.")
        private @Nullable String smallFirst;

        @Option(
                names = {"--share-half-life", "-share-half-life"},
                paramLabel = "DURATION|off",
                description = "After which time past use counts half in the share of a namespace.")
        private @Nullable String shareHalfLife;

        @Option(
                names = {"--default-time-limit", "-default-time-limit"},
                paramLabel = "DURATION|off",
                description = "The max_run_duration of batch work that states none.")
        private @Nullable String defaultTimeLimit;

        @Option(
                names = {"--max-time-limit", "-max-time-limit"},
                paramLabel = "DURATION|off",
                description = "The highest max_run_duration of batch work.")
        private @Nullable String maxTimeLimit;

        Change() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            if (Stream.of(
                            algorithm,
                            preemptsForService,
                            preemptsForBatch,
                            preemptsForSystem,
                            preemptsForSysbatch,
                            oversubscribesMemory,
                            rejectsJobs,
                            pausesPlanning,
                            reserveAfter,
                            reservesByPriority,
                            smallFirst,
                            shareHalfLife,
                            defaultTimeLimit,
                            maxTimeLimit)
                    .allMatch(Objects::isNull)) {
                throw misused("nothing would change: name a setting");
            }
            ObjectNode config = read(agent);
            if (algorithm != null) {
                config.put("SchedulerAlgorithm", algorithm);
            }
            ObjectNode preemption = config.withObject("/PreemptionConfig");
            set(preemption, "ServiceSchedulerEnabled", preemptsForService);
            set(preemption, "BatchSchedulerEnabled", preemptsForBatch);
            set(preemption, "SystemSchedulerEnabled", preemptsForSystem);
            set(preemption, "SysBatchSchedulerEnabled", preemptsForSysbatch);
            set(config, "MemoryOversubscriptionEnabled", oversubscribesMemory);
            set(config, "RejectJobRegistration", rejectsJobs);
            set(config, "PauseEvalBroker", pausesPlanning);
            if (reserveAfter != null) {
                config.withObject("/Reservation").put("After", reserveAfter);
            }
            if (reservesByPriority != null) {
                config.withObject("/Reservation").put("ByPriority", reservesByPriority);
            }
            setPolicy(config, "SmallFirst", smallFirst);
            setPolicy(config, "ShareHalfLife", shareHalfLife);
            setTimeLimit(config, "Default", defaultTimeLimit);
            setTimeLimit(config, "Max", maxTimeLimit);
            JsonNode written =
                    agent.put(PATH + "?cas=" + config.path("ModifyIndex").asLong(), config);
            if (!ApiJson.read(written, SchedulerConfiguration.Changed.class).updated()) {
                throw new OperatingFault("somebody else has just changed the configuration: look, and try again");
            }
            print(read(agent));
            return 0;
        }

        private static void setPolicy(ObjectNode config, String name, @Nullable String time) throws OperatingFault {
            if (time == null) {
                return;
            }
            if (!config.has("QueuePolicy")) {
                throw new OperatingFault("this region cannot have a queue policy yet: upgrade all its servers,"
                        + " without max_level, and try again");
            }
            config.withObject("/QueuePolicy").put(name, time);
        }

        private static void setTimeLimit(ObjectNode config, String name, @Nullable String time) throws OperatingFault {
            if (time == null) {
                return;
            }
            if (!config.has("TimeLimits")) {
                throw new OperatingFault(
                        "this region cannot have a default or a highest time limit yet: upgrade all its"
                                + " servers, without max_level, and try again");
            }
            config.withObject("/TimeLimits").put(name, time);
        }

        private static void set(ObjectNode node, String name, @Nullable Boolean value) {
            if (value != null) {
                node.put(name, value);
            }
        }
    }
}
