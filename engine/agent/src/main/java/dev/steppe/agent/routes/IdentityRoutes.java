package dev.steppe.agent.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.config.IdentityConfig;
import dev.steppe.agent.http.HttpStatus;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.identity.IdentityService;
import dev.steppe.agent.identity.Keyring;
import dev.steppe.agent.identity.SigningKey;
import dev.steppe.agent.object.ApiSigningKey;
import dev.steppe.agent.routes.acl.AclRequests;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.Jackson;
import dev.steppe.jobspec.Times;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.keyvalue.KeyValue;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/** Routes of the keys that sign workload identities: for those who verify tokens, and for operators. */
public final class IdentityRoutes {
    public static final String JWKS = "/.well-known/jwks.json";
    public static final String DISCOVERY = "/.well-known/openid-configuration";

    private final IdentityServices services;
    private final String issuer;

    IdentityRoutes(IdentityServices services, IdentityConfig config) {
        this.services = services;
        issuer = config.issuer();
    }

    List<Route> routes() {
        return List.of(
                Route.fetch(JWKS, "lists the public keys of workload identities", JsonNode.class, this::publicKeys)
                        .needs(Rule.ANYONE),
                Route.report(DISCOVERY, "describes the issuer of workload identities", JsonNode.class, this::discovery)
                        .needs(Rule.ANYONE),
                Route.read("/v1/operator/keyring/keys", "lists the signing keys", ApiSigningKey[].class, this::list)
                        .needs(Capability.KEYRING_READ),
                Route.write(
                                "PUT",
                                "/v1/operator/keyring/rotate",
                                "adds a signing key, which signs at once or from publish_time on",
                                ApiSigningKey.Rotation.class,
                                this::rotate)
                        .needs(Capability.KEYRING_ROTATE)
                        .with("publish_time", "full"),
                Route.write(
                                "DELETE",
                                "/v1/operator/keyring/key/{id}",
                                "removes a key that does not sign; if it has live tokens, only with force",
                                void.class,
                                this::remove)
                        .needs(Capability.KEYRING_DELETE)
                        .with("force"));
    }

    private IdentityService service(Call call) {
        return services.of(call.region());
    }

    private CompletionStage<JsonNode> publicKeys(Call call) {
        return service(call).publishedKeys().thenApply(keyring -> {
            try {
                return Jackson.MAPPER.valueToTree(keyring.published());
            } catch (OperatingFault fault) {
                throw VariableRoutes.refusal(fault);
            }
        });
    }

    private JsonNode discovery(Call call) {
        if (issuer.isEmpty()) {
            throw new RequestRefused(HttpStatus.NOT_FOUND, "OIDC discovery is disabled: set server.oidc_issuer");
        }
        String base = issuer.endsWith("/") ? issuer.substring(0, issuer.length() - 1) : issuer;
        ObjectNode document =
                Jackson.MAPPER.createObjectNode().put("issuer", issuer).put("jwks_uri", base + JWKS);
        document.putArray("id_token_signing_alg_values_supported").add("RS256");
        document.putArray("response_types_supported").add("code");
        document.putArray("subject_types_supported").add("public");
        return document;
    }

    private Found list(Call call, RegionState state) {
        Keyring keyring = service(call).keyring(state.view());
        return Found.of(
                state,
                () -> keyring.entries().stream()
                        .map(entry -> described(entry, keyring))
                        .toList(),
                Table.KEY_VALUES);
    }

    private static ApiSigningKey described(Keyring.Entry entry, Keyring keyring) {
        SigningKey key = entry.key();
        return new ApiSigningKey(
                key.id(),
                "RS256",
                keyring.stateOf(key).name().toLowerCase(Locale.ROOT),
                key.createTimeMs() * Times.NANOS_PER_MILLI,
                key.publishTimeMs() * Times.NANOS_PER_MILLI,
                entry.createIndex(),
                entry.modifyIndex());
    }

    private CompletionStage<Written> rotate(Call call) {
        if (call.query().flag("full")) {
            throw new RequestRefused(
                    HttpStatus.BAD_REQUEST,
                    "full is set, but these keys only sign identities: for the key of the variables,"
                            + " run steppe operator variables-key rotate");
        }
        long publishTimeNs = call.query().number("publish_time", 0, "publish_time must be a time in Unix nanoseconds");
        return service(call).rotate(publishTimeNs / Times.NANOS_PER_MILLI).thenApply(added -> {
            long index = added.entry().createIndex();
            return new Written(index, new ApiSigningKey.Rotation(described(added.entry(), added.keyring()), index));
        });
    }

    private CompletionStage<Written> remove(Call call) {
        String id = call.path("id");
        return AclRequests.write(call, view -> {
                    KeyValue row = Tables.SIGNING_KEYS.stored(view, id);
                    if (row == null) {
                        throw new RequestRefused(HttpStatus.NOT_FOUND, "signing key not found: name its whole id");
                    }
                    Keyring keyring = service(call).keyring(view);
                    Keyring.Entry entry = keyring.find(id);
                    if (entry != null && keyring.stateOf(entry.key()) == Keyring.State.ACTIVE) {
                        throw new RequestRefused(
                                HttpStatus.BAD_REQUEST, "the active key cannot be removed: rotate the keys first");
                    }
                    if (entry != null
                            && keyring.stateOf(entry.key()) == Keyring.State.INACTIVE
                            && !call.query().flag("force")
                            && service(call).isInUse(entry, keyring, view)) {
                        throw new RequestRefused(
                                HttpStatus.ERROR,
                                "root key in use, cannot delete: live allocations may have valid tokens of it; replace"
                                        + " them first, or add -force to revoke their tokens");
                    }
                    return List.of(Tables.SIGNING_KEYS.delete(id, row.modifyIndex()));
                })
                .thenApply(attempt -> new Written(attempt.index(), null));
    }
}
