package dev.steppe.access;

import dev.steppe.command.Role;
import dev.steppe.fsm.CommandType.Grant;
import dev.steppe.fsm.TokenRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The role for which each request is listed. A {@code Propose} has the role of its command instead. Any thread. */
final class RequestTable {
    /** Returns why a client may not send a request about these nodes, or null. */
    interface ScopeCheck<A> {
        @Nullable
        Refusal check(A request, ClientScope scope);
    }

    /** A type of request, its role, and what the client of a node and a client token may do with it. */
    record Row<A extends Ask>(Class<A> type, Role role, ScopeCheck<A> scopeCheck, Grant<A> grant) {
        Row<A> grantedBy(Grant<A> check) {
            return new Row<>(type, role, scopeCheck, check);
        }

        boolean isGranted(Ask request, Rights rights, StateView view) {
            return grant.isGranted(type.cast(request), rights, view);
        }

        @Nullable
        Refusal checkNodeScope(Ask request, ClientScope scope) {
            return scopeCheck.check(type.cast(request), scope);
        }
    }

    private static final Map<Class<?>, Row<?>> ROWS = byType(
            ofNode(GatewayMessage.FindServers.class, (find, scope) -> null),
            ofNode(GatewayMessage.ReadRights.class, (read, scope) -> null),
            ofNode(GatewayMessage.FindApiAddresses.class, (find, scope) -> null),
            ofNode(GatewayMessage.Beat.class, (beat, scope) -> scope.checkNodes(beat.nodeIds())),
            ofNode(GatewayMessage.Renew.class, (renew, scope) -> scope.checkNodes(renew.nodeIds())),
            ofNode(GatewayMessage.Sync.class, (sync, scope) -> scope.checkNodes(sync.nodeIds())),
            ofNode(GatewayMessage.Watch.class, (watch, scope) -> scope.checkNode(watch.nodeId())),
            ofNode(
                    GatewayMessage.WatchWithSpecs.class,
                    (request, scope) -> scope.checkNode(request.watch().nodeId())),
            ofNode(GatewayMessage.WatchVariables.class, (watch, scope) -> scope.checkNode(watch.nodeId())),
            ofNode(GatewayMessage.WatchServices.class, (watch, scope) -> scope.checkNode(watch.nodeId())),
            ofNode(GatewayMessage.ReadAllocationStates.class, (read, scope) -> scope.checkNode(read.nodeId())),
            ofNode(GatewayMessage.ReadShutdown.class, (read, scope) -> scope.checkAllocation(read.allocation())),
            ofNode(GatewayMessage.ReadDisks.class, (read, scope) -> scope.checkNode(read.nodeId())),
            ofNode(GatewayMessage.ReadPredecessors.class, (read, scope) -> scope.checkAllocation(read.allocation())),
            ofNode(GatewayMessage.ReadSpec.class, (read, scope) -> scope.checkAllocation(read.allocation())),
            ofNode(GatewayMessage.ReadVariables.class, (read, scope) -> scope.checkSecrets(read.allocation())),
            ofNode(GatewayMessage.ReadTaskVariable.class, (read, scope) -> scope.checkSecrets(read.allocation())),
            ofNode(GatewayMessage.SignIdentity.class, (sign, scope) -> scope.checkSecrets(sign.allocation())),
            row(GatewayMessage.Submit.class, Role.JOB_OWNER)
                    .grantedBy((submit, rights, view) -> TokenRules.maySubmit(rights, submit.job())),
            row(GatewayMessage.SubmitRollout.class, Role.JOB_OWNER)
                    .grantedBy((submit, rights, view) -> TokenRules.mayRollOut(rights, submit.job(), view)),
            row(GatewayMessage.SubmitRolloutWith.class, Role.JOB_OWNER)
                    .grantedBy((submit, rights, view) ->
                            TokenRules.mayRollOut(rights, submit.submission().job(), view)),
            row(GatewayMessage.CommandRollout.class, Role.JOB_OWNER)
                    .grantedBy((command, rights, view) -> rights.allows(
                            TokenRules.capabilityOf(command.verb()),
                            command.job().namespace())),
            row(GatewayMessage.StopEverywhere.class, Role.JOB_OWNER)
                    .grantedBy((request, rights, view) -> rights.allows(
                            TokenRules.capabilityOf(request.stop()),
                            request.stop().job().namespace())),
            row(GatewayMessage.WithToken.class, Role.OPERATOR),
            row(GatewayMessage.Steer.class, Role.JOB_OWNER)
                    .grantedBy((steer, rights, view) -> rights.allows(
                            TokenRules.capabilityOf(steer.verb()), steer.job().namespace())),
            row(GatewayMessage.Relayed.class, Role.OPERATOR),
            row(GatewayMessage.WithEffect.class, Role.OPERATOR),
            // A server opens this envelope first, and authorizes the request in it.
            row(GatewayMessage.ViaFollower.class, Role.OPERATOR),
            row(GatewayMessage.Read.class, Role.OPERATOR),
            row(GatewayMessage.Collect.class, Role.OPERATOR),
            row(GatewayMessage.DeleteEvaluations.class, Role.OPERATOR),
            row(GatewayMessage.DescribeMembers.class, Role.OPERATOR),
            row(GatewayMessage.ChangeMembers.class, Role.OPERATOR));

    private RequestTable() {}

    /** The row of a type of request; null if it is not listed. */
    static @Nullable Row<?> of(Class<?> type) {
        return ROWS.get(type);
    }

    private static <A extends Ask> Row<A> ofNode(Class<A> type, ScopeCheck<A> scopeCheck) {
        return new Row<>(type, Role.NODE, scopeCheck, (request, rights, view) -> false);
    }

    private static <A extends Ask> Row<A> row(Class<A> type, Role role) {
        return new Row<>(type, role, (request, scope) -> scope.forbidden(), (request, rights, view) -> false);
    }

    private static Map<Class<?>, Row<?>> byType(Row<?>... rows) {
        Map<Class<?>, Row<?>> byType = new HashMap<>(); // look-up only, never iterated
        for (Row<?> row : rows) {
            byType.put(row.type(), row);
        }
        return byType;
    }
}
