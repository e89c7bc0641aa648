package dev.steppe.access;

import dev.steppe.command.Command;
import dev.steppe.command.Role;
import dev.steppe.fsm.CommandTable;
import dev.steppe.fsm.CommandType;
import dev.steppe.fsm.TokenRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may do what. A request is allowed if its sender has the role for which it is listed; in the role
 * {@link Role#NODE} only as far as it concerns the sender's own nodes. A client token has no role, and needs what the
 * row of the request grants. Where ACLs are on, the certificate of a client no longer owns jobs. Owned by one thread.
 */
public final class Authorizer {
    /** The clients that were logged for using a node without an owner. */
    private final Set<Long> warnedClientIds = new HashSet<>(); // look-up only, never iterated

    private final Predicate<StateView> areAclsEnforced;

    /** An authorizer for a server that enforces ACLs once its region has any. */
    public Authorizer() {
        this(view -> AclTables.marker(view) != null);
    }

    /** An authorizer for a server that enforces ACLs in the given states. */
    public Authorizer(Predicate<StateView> areAclsEnforced) {
        this.areAclsEnforced = areAclsEnforced;
    }

    /** Why {@code principal} may not send {@code request}; null if it may. */
    public @Nullable Refusal authorize(Principal principal, Ask request, StateView view) {
        Refusal refusal = authorizeHere(principal, request, view);
        boolean needsGlobalToken = refusal == null
                && principal.kind() == Principal.Kind.TOKEN
                && !TokenRules.isGlobal(principal.rights())
                && OtherRegions.areAffectedBy(request, view);
        return needsGlobalToken ? Refusal.of(RefusalCode.GLOBAL_TOKEN_REQUIRED) : refusal;
    }

    private @Nullable Refusal authorizeHere(Principal principal, Ask request, StateView view) {
        if (request instanceof GatewayMessage.Propose propose) {
            return authorize(principal, propose.command(), view);
        }
        RequestTable.Row<?> row = RequestTable.of(request.getClass());
        if (row != null && principal.kind() == Principal.Kind.TOKEN) {
            // No token speaks for another one.
            boolean isAllowed = row.isGranted(request, principal.rights(), view)
                    || (principal.has(row.role()) && !(request instanceof GatewayMessage.WithToken));
            return isAllowed ? null : forbidden(principal, request);
        }
        if (row != null && isUnrestricted(principal, row.role(), view)) {
            return null;
        }
        return row != null && principal.has(Role.NODE)
                ? row.checkNodeScope(request, new ClientScope(principal, request, view, warnedClientIds))
                : forbidden(principal, request);
    }

    /** Why {@code principal} may not propose {@code command}; null if it may. */
    public @Nullable Refusal authorize(Principal principal, Command command, StateView view) {
        CommandType<?> row = CommandTable.of(command);
        if (isUnrestricted(principal, row.roleOf(command), view)) {
            return null;
        }
        if (principal.kind() == Principal.Kind.TOKEN) {
            return row.isGranted(command, principal.rights(), view) ? null : forbidden(principal, command);
        }
        return principal.has(Role.NODE)
                ? row.checkNodeScope(command, new ClientScope(principal, command, view, warnedClientIds))
                : forbidden(principal, command);
    }

    private boolean isUnrestricted(Principal principal, Role role, StateView view) {
        return isUnrestricted(principal, role)
                && (principal.kind() != Principal.Kind.CLIENT || role == Role.NODE || !areAclsEnforced.test(view));
    }

    /** Whether {@code principal} may do everything that is listed for {@code role}, whichever nodes it concerns. */
    public static boolean isUnrestricted(Principal principal, Role role) {
        return principal.has(role) && (role != Role.NODE || principal.clientId() == 0);
    }

    /** The refusal of a request or a command that is not listed for any role of {@code principal}. */
    static Refusal forbidden(Principal principal, Object request) {
        String name = request.getClass().getSimpleName();
        return switch (principal.kind()) {
            case NODE -> Refusal.of(RefusalCode.FORBIDDEN_TO_NODES, name);
            case TOKEN -> Refusal.of(RefusalCode.PERMISSION_DENIED);
            case OTHER_REGION -> Refusal.of(RefusalCode.FORBIDDEN_TO_REGIONS);
            case CLIENT, SERVER, OPERATOR ->
                Refusal.of(
                        request instanceof Command ? RefusalCode.COMMAND_FORBIDDEN : RefusalCode.REQUEST_FORBIDDEN,
                        name);
        };
    }
}
