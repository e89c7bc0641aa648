package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.OK;
import static dev.steppe.agent.http.HttpStatus.TOO_MANY_REQUESTS;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.AutopilotConfiguration;
import dev.steppe.agent.object.AutopilotHealth;
import dev.steppe.agent.object.RaftConfiguration;
import dev.steppe.agent.object.SchedulerConfiguration;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.Members;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.config.SchedulerConfig.Algorithm;
import dev.steppe.model.config.SchedulerConfig.Preemption;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.raft.quorum.Membership;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Routes of operators: the group of servers, how the region schedules, and garbage collection. */
final class OperatorRoutes {
    private static final int PORT_DIGITS_MAX = 5;

    private OperatorRoutes() {}

    static List<Route> routes() {
        return Stream.concat(ofServers().stream(), ofScheduling().stream()).toList();
    }

    private static List<Route> ofServers() {
        return List.of(
                Route.report(
                                "/v1/operator/raft/configuration",
                                "lists the servers of the region",
                                RaftConfiguration.class,
                                OperatorRoutes::raft)
                        .needs(Rule.MANAGEMENT),
                Route.write(
                                "PUT",
                                "/v1/operator/raft/transfer-leadership",
                                "makes another server the leader",
                                RaftConfiguration.Transfer.class,
                                OperatorRoutes::transfer)
                        .needs(Rule.MANAGEMENT)
                        .with("id", "address"),
                Route.write(
                                "PUT",
                                "/v1/operator/raft/peer",
                                "adds a server to the region, which then waits for it",
                                void.class,
                                OperatorRoutes::add)
                        .needs(Rule.MANAGEMENT)
                        .with("member", "address"),
                Route.write(
                                "DELETE",
                                "/v1/operator/raft/peer",
                                "removes a server from the region",
                                void.class,
                                OperatorRoutes::remove)
                        .needs(Rule.MANAGEMENT)
                        .with("id", "address"),
                new Route(
                                "GET",
                                "/v1/operator/autopilot/health",
                                "shows the health of each server; status 429 if the region is not healthy",
                                List.of(),
                                AutopilotHealth.class,
                                new Route.Later(OperatorRoutes::health))
                        .needs(Capability.OPERATOR_READ),
                Route.report(
                                "/v1/operator/autopilot/configuration",
                                "shows by which rules servers are judged",
                                AutopilotConfiguration.class,
                                call -> AutopilotConfiguration.of(
                                        call.region().feed().state().view()))
                        .needs(Capability.OPERATOR_READ),
                Route.write(
                                "PUT",
                                "/v1/operator/autopilot/configuration",
                                "sets by which rules servers are judged; false if others did so since entry cas",
                                boolean.class,
                                OperatorRoutes::setAutopilot)
                        .needs(Capability.OPERATOR_WRITE)
                        .reading(AutopilotRules.FIELDS)
                        .with("cas"));
    }

    private static List<Route> ofScheduling() {
        return List.of(
                Route.read(
                                "/v1/operator/scheduler/configuration",
                                "shows how the region schedules",
                                SchedulerConfiguration.Response.class,
                                OperatorRoutes::scheduler)
                        .needs(Capability.OPERATOR_READ),
                Route.write(
                                "PUT",
                                "/v1/operator/scheduler/configuration",
                                "sets how the region schedules",
                                SchedulerConfiguration.Changed.class,
                                OperatorRoutes::setScheduler)
                        .needs(Capability.OPERATOR_WRITE)
                        .reading(
                                Field.text("SchedulerAlgorithm"),
                                Field.object(
                                        "PreemptionConfig",
                                        Field.flag("SystemSchedulerEnabled"),
                                        Field.flag("SysBatchSchedulerEnabled"),
                                        Field.flag("BatchSchedulerEnabled"),
                                        Field.flag("ServiceSchedulerEnabled")),
                                Field.flag("MemoryOversubscriptionEnabled"),
                                Field.flag("RejectJobRegistration"),
                                Field.flag("PauseEvalBroker"),
                                QueueSettingsJson.RESERVATION_FIELD,
                                QueueSettingsJson.POLICY_FIELD,
                                QueueSettingsJson.TIME_LIMITS_FIELD,
                                Field.computed("CreateIndex"),
                                Field.computed("ModifyIndex"))
                        .with("cas"),
                Route.write(
                                "PUT",
                                "/v1/system/gc",
                                "collects everything that has ended",
                                void.class,
                                OperatorRoutes::collect)
                        .needs(Rule.MANAGEMENT),
                Route.write(
                                "PUT",
                                "/v1/system/reconcile/summaries",
                                "does nothing: summaries are always computed",
                                void.class,
                                call -> CompletableFuture.completedFuture(new Written(0, null)))
                        .needs(Rule.MANAGEMENT));
    }

    private static RaftConfiguration raft(Call call) {
        Region region = call.region();
        int leaderId = region.access().status().leaderId();
        if (leaderId < 0 && !call.query().flag("stale")) {
            throw Region.noLeader();
        }
        var group = region.access().status().group();
        List<RaftConfiguration.Server> servers = group.membership().servers().stream()
                .map(server -> new RaftConfiguration.Server(
                        ServerRoutes.idOf(region, server.memberId()),
                        ServerRoutes.nameOf(region, server.memberId()),
                        ServerRoutes.address(server),
                        /* leader= */ server.memberId() == leaderId,
                        /* voter= */ group.membership().isVoter(server.memberId()),
                        ServerRoutes.RAFT_PROTOCOL))
                .toList();
        return new RaftConfiguration(group.membershipIndex(), servers);
    }

    /** The server that the request names by its id or by its address. */
    private static Membership.Server named(Call call) {
        String id = call.query().text("id");
        String address = call.query().text("address");
        if (id.isEmpty() == address.isEmpty()) {
            throw new RequestRefused(BAD_REQUEST, "must specify either id or address");
        }
        for (Membership.Server server : ServerRoutes.servers(call.region())) {
            boolean isNamed = address.isEmpty()
                    ? ServerRoutes.idOf(call.region(), server.memberId()).equals(id)
                    : ServerRoutes.address(server).equals(address);
            if (isNamed) {
                return server;
            }
        }
        String what = address.isEmpty() ? "id \"" + id : "address \"" + address;
        throw new RequestRefused(ERROR, what + "\" was not found in the Raft configuration");
    }

    private static CompletionStage<Written> transfer(Call call) {
        Region region = call.region();
        Membership.Server target = named(call);
        int leaderId = region.access().status().leaderId();
        Membership.Server leader = ServerRoutes.servers(region).stream()
                .filter(server -> server.memberId() == leaderId)
                .findFirst()
                .orElseThrow(Region::noLeader);
        boolean isNoop = leader.memberId() == target.memberId();
        var transfer = new RaftConfiguration.Transfer(peer(region, leader), peer(region, target), isNoop, null);
        return region.request(id -> new ChangeMembers(id, MemberChange.LEAD, target.memberId()))
                .thenApply(done -> new Written(0, transfer));
    }

    private static RaftConfiguration.Peer peer(Region region, Membership.Server server) {
        return new RaftConfiguration.Peer(ServerRoutes.idOf(region, server.memberId()), ServerRoutes.address(server));
    }

    /** The server receives the log first, and votes after the stabilization time. */
    private static CompletionStage<Written> add(Call call) {
        int memberId = (int) call.query().number("member", 0, "member must be the number of the new server");
        String address = call.query().text("address");
        int colon = address.lastIndexOf(':');
        String digits = address.substring(colon + 1);
        boolean isPort = colon > 0
                && !digits.isEmpty()
                && digits.length() <= PORT_DIGITS_MAX
                && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        if (memberId < 1 || !isPort) {
            throw new RequestRefused(
                    BAD_REQUEST, "must specify member, the number of the new server, and address, its HOST:PORT");
        }
        String host = address.substring(0, colon);
        int port = Integer.parseInt(digits);
        long stabilizationMs =
                AutopilotRules.of(call.region().feed().state().view()).stabilizationMs();
        return call.region()
                .request(id -> new ChangeMembers(id, MemberChange.ADD, memberId, host, port))
                .thenComposeAsync(
                        done -> call.region().request(id -> new ChangeMembers(id, MemberChange.PROMOTE, memberId)),
                        CompletableFuture.delayedExecutor(
                                stabilizationMs,
                                TimeUnit.MILLISECONDS,
                                call.region().workers()))
                .thenApply(done -> new Written(0, null));
    }

    private static CompletionStage<Written> remove(Call call) {
        int memberId = named(call).memberId();
        return call.region()
                .request(id -> new ChangeMembers(id, MemberChange.REMOVE, memberId))
                .thenApply(done -> new Written(0, null));
    }

    /** As the leader sees it. */
    private static CompletionStage<HttpServer.Response> health(Call call) {
        Region region = call.region();
        return region.read(GatewayMessage.DescribeMembers::new, Members.class).thenApply(members -> {
            AutopilotHealth health = ServerHealth.of(region, members);
            return Responses.json(health.healthy() ? OK : TOO_MANY_REQUESTS, health, call.query(), Map.of());
        });
    }

    private static CompletionStage<Written> setAutopilot(Call call) {
        AutopilotRules rules = AutopilotRules.of(call.json());
        rules.refuseUnsupported(AutopilotRules.of(call.region().feed().state().view()));
        long wanted = call.query().number("cas", Command.ANY_INDEX, "Invalid cas");
        return call.region()
                .write(rules.write(call.region().feed().state().view(), wanted))
                .thenApply(attempt -> new Written(attempt.index(), attempt.isWritten()));
    }

    private static Found scheduler(Call call, RegionState state) {
        return Found.of(
                state,
                () -> new SchedulerConfiguration.Response(
                        SchedulerConfiguration.of(state.view(), schedulerIndex(state)),
                        call.readMeta(state.changes().of(Set.of(Table.SETTINGS, Table.KEY_VALUES)))),
                Table.SETTINGS,
                Table.KEY_VALUES);
    }

    private static CompletionStage<Written> setScheduler(Call call) {
        RegionState state = call.region().feed().state();
        long wanted = call.query().number("cas", Command.ANY_INDEX, "Invalid cas");
        JsonNode body = call.json();
        JsonNode preemption = body.path("PreemptionConfig");
        SchedulerConfig config = new SchedulerConfig(
                algorithm(body.path("SchedulerAlgorithm").asText()),
                new Preemption(
                        preemption.path("SystemSchedulerEnabled").asBoolean(),
                        preemption.path("SysBatchSchedulerEnabled").asBoolean(),
                        preemption.path("BatchSchedulerEnabled").asBoolean(),
                        preemption.path("ServiceSchedulerEnabled").asBoolean()),
                body.path("MemoryOversubscriptionEnabled").asBoolean(),
                body.path("RejectJobRegistration").asBoolean(),
                body.path("PauseEvalBroker").asBoolean());
        Command.SetSchedulerConfig command = new Command.SetSchedulerConfig(config);
        List<Write> ofQueue = QueueSettingsJson.ofRegion(body, state.view());
        if (!call.region().commitsTogether()) {
            return wanted == Command.ANY_INDEX || wanted == schedulerIndex(state)
                    ? call.region().propose(command).thenApply(done -> updated(true, done.index()))
                    : CompletableFuture.completedFuture(updated(false, schedulerIndex(state)));
        }
        Write row = Tables.SCHEDULER_CONFIGURED.put("", Opaque.NONE, wanted == 1 ? 0 : wanted);
        return call.region()
                .attempt(new Command.WithKeyValues(command, QueueSettingsJson.together(row, ofQueue)))
                .thenApply(attempt -> updated(
                                attempt.isWritten(),
                                attempt.isWritten() ? attempt.index() : schedulerIndex(attempt.state()))
                        .withWarnings(attempt.isWritten() ? QueueSettingsJson.warningsOf(body) : List.of()));
    }

    /**
     * The entry that set the scheduler configuration; 1 if none is recorded. A region with servers of an earlier
     * release records none, so the last change of any setting that this server has seen stands in.
     */
    private static long schedulerIndex(RegionState state) {
        if (!state.view().follows(ApplyRule.COMMANDS_COMMIT_TOGETHER)) {
            return state.changes().of(Table.SETTINGS);
        }
        KeyValue row = Tables.SCHEDULER_CONFIGURED.stored(state.view(), "");
        return row == null ? 1 : row.modifyIndex();
    }

    private static Written updated(boolean isUpdated, long index) {
        return new Written(index, new SchedulerConfiguration.Changed(isUpdated, index));
    }

    /** The algorithm that is written so; binpack if the text is empty. */
    static Algorithm algorithm(String text) {
        for (Algorithm algorithm : Algorithm.values()) {
            if (algorithm.name().toLowerCase(Locale.ROOT).equals(text)) {
                return algorithm;
            }
        }
        if (text.isEmpty()) {
            return Algorithm.BINPACK;
        }
        throw new RequestRefused(BAD_REQUEST, "SchedulerAlgorithm must be binpack, spread or fgd");
    }

    private static CompletionStage<Written> collect(Call call) {
        return call.region().request(GatewayMessage.Collect::new).thenApply(done -> new Written(0, null));
    }
}
