package dev.steppe.agent.routes;

import dev.steppe.agent.http.HttpStatus;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.VariablesKeyStatus;
import dev.steppe.agent.object.VariablesKeyStatus.KeyFile;
import dev.steppe.agent.rekey.KeyFiles;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.model.acl.Capability;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** Routes of the key of the variables: for operators, and for the server that carries out their requests. */
final class VariablesKeyRoutes {
    private static final String OF_REGION = "/v1/operator/variables-key";

    private final LongSupplier wallClock;

    VariablesKeyRoutes(LongSupplier wallClock) {
        this.wallClock = wallClock;
    }

    List<Route> routes() {
        return List.of(
                Route.fetch(
                                OF_REGION,
                                "shows which keys the servers have and the stored data needs",
                                VariablesKeyStatus.class,
                                call -> files(call).status())
                        .needs(Capability.KEYRING_READ),
                Route.write(
                                "PUT",
                                OF_REGION + "/rotate",
                                "gives every server a new key, with which the leader then encrypts everything",
                                VariablesKeyStatus.class,
                                call -> written(files(call).rotate(call.caller().secret())))
                        .needs(Capability.KEYRING_ROTATE),
                Route.write(
                                "DELETE",
                                OF_REGION + "/key/{id}",
                                "removes a key from every server; one that data needs only with force",
                                VariablesKeyStatus.class,
                                call -> written(files(call)
                                        .remove(
                                                call.path("id"),
                                                call.query().flag("force"),
                                                call.caller().secret())))
                        .needs(Capability.KEYRING_DELETE)
                        .with("force"),
                // Servers compare their files without a token. The health route names the same ids and paths.
                Route.report(
                                KeyFiles.PATH,
                                "shows the ids of this server's keys",
                                KeyFile.class,
                                call -> files(call).own())
                        .needs(Rule.ANYONE),
                Route.write("PUT", KeyFiles.PATH, "takes a new key from another server", KeyFile.class, this::install)
                        .needs(Capability.KEYRING_ROTATE)
                        .reading(Field.text("SealedKey"), Field.flag("First")),
                Route.write(
                                "DELETE",
                                KeyFiles.PATH + "/{id}",
                                "removes a key from this server; one that data needs only with force",
                                KeyFile.class,
                                call -> written(files(call)
                                        .removeOwn(call.path("id"), call.query().flag("force"))))
                        .needs(Capability.KEYRING_DELETE)
                        .with("force"));
    }

    private KeyFiles files(Call call) {
        return new KeyFiles(call.region(), call.regions(), wallClock);
    }

    private static CompletionStage<Written> written(CompletionStage<?> body) {
        return body.thenApply(result -> new Written(0, result));
    }

    /** Whoever chooses the key can read a snapshot, so an operator with a leaked key must not pass. */
    private CompletionStage<Written> install(Call call) {
        if (call.regions().isSecured() && !call.caller().isServer()) {
            throw new RequestRefused(
                    HttpStatus.FORBIDDEN, "only a server sends keys: run steppe operator variables-key rotate");
        }
        String sealedKey = call.secretJson().path("SealedKey").asText();
        KeyFile file =
                files(call).installOwn(sealedKey, call.options().path("First").asBoolean());
        return CompletableFuture.completedFuture(new Written(0, file));
    }
}
