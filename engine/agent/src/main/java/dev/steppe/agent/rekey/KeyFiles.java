package dev.steppe.agent.rekey;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.HttpStatus;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.VariablesKeyStatus;
import dev.steppe.agent.object.VariablesKeyStatus.KeyFile;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.Regions;
import dev.steppe.agent.variable.VariableCipher;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.RaftStatus;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/**
 * Reads and changes the key files of a region's servers: its own directly, and the others through their APIs. After
 * every single step each server can read what any server encrypts, so a change may be interrupted anywhere. Stages fail
 * with {@link RequestRefused}. Stateless, any worker.
 *
 * @param wallClock in Unix milliseconds
 */
public record KeyFiles(Region region, Regions regions, LongSupplier wallClock) {
    /** The route of one server's file. */
    public static final String PATH = "/v1/agent/variables-key";

    private static final long OPERATOR_WAIT_MS = 10_000;
    private static final String BY_HAND = "change the file of every server yourself: append a line from openssl rand"
            + " -base64 32; when steppe operator variables-key status shows that key for all servers, make it the"
            + " first line; the leader then encrypts everything again";

    private VariableCipher cipher() {
        return region.access().variables();
    }

    private int ownId() {
        return region.access().status().memberId();
    }

    private String nameOf(int memberId) {
        return "server-" + memberId + "." + region.name();
    }

    /** Whether all servers of the region run in this process, with one file. */
    boolean isAlone() {
        return region.access().places().own().isEmpty();
    }

    /** The file of this server. */
    public KeyFile own() {
        VariableKeys keys = cipher().keys();
        String path = keys.file().toString();
        try {
            return new KeyFile(nameOf(ownId()), path, keys.ids(), keys.isWritable(), "");
        } catch (OperatingFault fault) {
            return new KeyFile(nameOf(ownId()), path, List.of(), false, String.valueOf(fault.getMessage()));
        }
    }

    /** Adds a key from another server to the file of this one; see {@link VariableCipher#install}. */
    public KeyFile installOwn(String sealedKey, boolean isFirst) {
        try {
            cipher().install(sealedKey, isFirst);
        } catch (OperatingFault fault) {
            throw refusal(fault);
        }
        return own();
    }

    /** Removes a key from the file of this server, unless it is in use. */
    public CompletionStage<KeyFile> removeOwn(String keyId, boolean isForced) {
        return newestRows().thenApply(rows -> {
            requireUnneeded(keyId, rows, isForced);
            try {
                cipher().keys().remove(keyId);
            } catch (OperatingFault fault) {
                throw refusal(fault);
            }
            return own();
        });
    }

    private static void requireUnneeded(String keyId, EncryptedRows rows, boolean isForced) {
        if (!isForced && rows.neededKeyIds().contains(keyId)) {
            throw new RequestRefused(
                    BAD_REQUEST,
                    "the key " + keyId + " is in use (variables: " + rows.variableCount(keyId) + ", signing keys: "
                            + rows.signingKeyCount(keyId) + "): see steppe operator variables-key status, or add"
                            + " -force to make them unreadable");
        }
    }

    /** A server that does not respond within {@code waitMs} has an error. */
    CompletionStage<KeySurvey> survey(long waitMs) {
        SortedMap<Integer, CompletableFuture<KeyFile>> files = new TreeMap<>();
        RaftStatus status = region.access().status();
        if (!isAlone()) {
            status.group().membership().servers().stream()
                    .filter(server -> server.memberId() != status.memberId())
                    .forEach(server -> files.put(server.memberId(), fileOf(server.memberId(), waitMs)));
        }
        files.put(status.memberId(), CompletableFuture.completedFuture(own()));
        return CompletableFuture.allOf(files.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> {
                    SortedMap<Integer, KeyFile> known = new TreeMap<>();
                    files.forEach((id, file) -> known.put(id, file.join()));
                    return new KeySurvey(known);
                });
    }

    private CompletableFuture<KeyFile> fileOf(int memberId, long waitMs) {
        KeyFile unknown = new KeyFile(
                nameOf(memberId),
                "",
                List.of(),
                false,
                "it does not respond, or is of an earlier release: start or upgrade it, or remove it from the region");
        Destination server = region.server(memberId);
        if (server == null) {
            return CompletableFuture.completedFuture(unknown);
        }
        return regions.call(server, "GET", PATH, "")
                .thenApply(json -> ApiJson.read(json, KeyFile.class))
                .thenApply(file -> file.server().equals(unknown.server()) ? file : unknown)
                .exceptionally(fault -> unknown)
                .toCompletableFuture()
                .completeOnTimeout(unknown, waitMs, TimeUnit.MILLISECONDS);
    }

    private CompletionStage<EncryptedRows> newestRows() {
        return region.newestState().thenApply(state -> EncryptedRows.of(state.view(), wallClock.getAsLong()));
    }

    /** The rows are read last, so they include what a server has encrypted before it reported another first key. */
    public CompletionStage<VariablesKeyStatus> status() {
        return survey(OPERATOR_WAIT_MS).thenCompose(survey -> newestRows().thenApply(survey::status));
    }

    /**
     * Gives every server a new key, and only then lets them encrypt with it. {@code secret} is that of the operator's
     * token. The leader encrypts the stored data afterwards.
     */
    public CompletionStage<VariablesKeyStatus> rotate(String secret) {
        return newestRows()
                .thenCompose(this::prepareAndSurvey)
                .thenComposeAsync(survey -> rotate(survey, secret), region.workers())
                .thenComposeAsync(_ -> status(), region.workers());
    }

    private CompletionStage<KeySurvey> prepareAndSurvey(EncryptedRows rows) {
        try {
            if (rows.neededKeyIds().isEmpty()) {
                cipher().prepare();
            }
        } catch (OperatingFault fault) {
            throw refusal(fault);
        }
        return survey(OPERATOR_WAIT_MS);
    }

    private CompletionStage<Void> rotate(KeySurvey survey, String secret) {
        survey.error()
                .or(() -> survey.lackOfAny(
                        survey.keyIds().stream().filter(survey::isActive).toList()))
                .or(() -> readOnly(survey).map(fault -> fault + "; " + BY_HAND))
                .ifPresent(obstacle -> {
                    throw new RequestRefused(ERROR, "the key was not rotated: " + obstacle);
                });
        String sealedKey;
        try {
            sealedKey = cipher().newSealedKey();
        } catch (OperatingFault fault) {
            throw refusal(fault);
        }
        Collection<Integer> ids = survey.files().keySet();
        return inTurn(ids, id -> install(id, sealedKey, false, secret))
                .thenCompose(_ -> inTurn(ids, id -> install(id, sealedKey, true, secret)));
    }

    private static Optional<String> readOnly(KeySurvey survey) {
        return survey.find(file -> !file.writable()).map(file -> file.server() + " cannot write " + file.path());
    }

    private CompletionStage<?> install(int memberId, String sealedKey, boolean isFirst, String secret) {
        if (memberId == ownId()) {
            return CompletableFuture.completedFuture(installOwn(sealedKey, isFirst));
        }
        JsonNode body =
                ApiJson.MAPPER.createObjectNode().put("SealedKey", sealedKey).put("First", isFirst);
        return send(memberId, "PUT", PATH, secret, Content.of(body.toString().getBytes(StandardCharsets.UTF_8)));
    }

    /** Removes a key from every file. {@code isForced}: even if data needs it, or the keys of a server are unknown. */
    public CompletionStage<VariablesKeyStatus> remove(String keyId, boolean isForced, String secret) {
        return survey(OPERATOR_WAIT_MS)
                .thenCompose(survey -> newestRows().thenCompose(rows -> {
                    SortedMap<Integer, KeyFile> holders = new TreeMap<>(survey.files());
                    holders.values().removeIf(file -> !file.keyIds().contains(keyId));
                    requireRemovable(keyId, survey, new KeySurvey(holders), isForced);
                    requireUnneeded(keyId, rows, isForced);
                    String uri = PATH + "/" + keyId + "?force=" + isForced;
                    return inTurn(
                            holders.keySet(),
                            id -> id == ownId()
                                    ? removeOwn(keyId, isForced)
                                    : send(id, "DELETE", uri, secret, Content.NONE));
                }))
                .thenComposeAsync(_ -> status(), region.workers());
    }

    private static void requireRemovable(String keyId, KeySurvey all, KeySurvey holders, boolean isForced) {
        if (!isForced && all.error().isPresent()) {
            throw new RequestRefused(
                    ERROR, "the key may be in use: " + all.error().get() + "; -force leaves that server out");
        } else if (holders.files().isEmpty()) {
            throw new RequestRefused(
                    NOT_FOUND, "no server has this key: steppe operator variables-key status lists the ids");
        } else if (holders.isActive(keyId)) {
            throw new RequestRefused(BAD_REQUEST, "the active key cannot be removed: rotate the key first");
        }
        readOnly(holders).ifPresent(fault -> {
            int position = holders.find(file -> !file.writable())
                            .orElseThrow()
                            .keyIds()
                            .indexOf(keyId)
                    + 1;
            throw new RequestRefused(
                    ERROR,
                    fault + ", of which this is key number " + position + ": when steppe operator variables-key status"
                            + " shows it as unused, delete its line on every server yourself");
        });
    }

    /** One server at a time, as servers on one machine may share a file. Ends at the first fault. */
    private CompletionStage<Void> inTurn(Collection<Integer> memberIds, IntFunction<CompletionStage<?>> step) {
        CompletionStage<Void> done = CompletableFuture.completedFuture(null);
        for (int id : memberIds) {
            done = done.thenCompose(before -> CompletableFuture.completedFuture(id)
                    .thenComposeAsync(step::apply, region.workers())
                    .handle((_, fault) -> {
                        if (fault == null) {
                            return null;
                        }
                        Throwable cause = fault instanceof CompletionException && fault.getCause() != null
                                ? fault.getCause()
                                : fault;
                        throw new RequestRefused(
                                ERROR,
                                "the key file of " + nameOf(id) + " may be unchanged: " + cause.getMessage()
                                        + "; no data is lost, and the command can be repeated");
                    }));
        }
        return done;
    }

    private CompletionStage<?> send(int memberId, String method, String uri, String secret, Content body) {
        Destination server = region.server(memberId);
        if (server == null) {
            throw new RequestRefused(ERROR, "its address is not known");
        }
        return regions.send(server, method, uri, secret, body).thenAccept(response -> {
            if (response.status() != HttpStatus.OK) {
                throw new RequestRefused(ERROR, new String(response.body().bytes(), StandardCharsets.UTF_8));
            }
        });
    }

    private static RequestRefused refusal(OperatingFault fault) {
        return new RequestRefused(ERROR, String.valueOf(fault.getMessage()));
    }
}
