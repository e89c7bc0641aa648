package dev.steppe.agent.routes;

import dev.steppe.agent.state.Region;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.job.Opaque;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Writes a verified snapshot to the log of a region, chunk by chunk, also across changes of the leader: every command
 * of a restore may be repeated. Used once, by a thread that may block.
 */
final class SnapshotSubmission {
    /** Four chunks with their headers fill the smallest region of the G1 collector. */
    private static final int CHUNK_BYTES = 255 << 10;
    /** For each request; an attempt waits for a leader by itself. */
    private static final int ATTEMPTS_MAX = 6;
    /** The region answers long before, unless this agent is closed meanwhile. */
    private static final long RESPONSE_MAX_MINUTES = 10;

    private final Region region;
    private final long uploadId = ThreadLocalRandom.current().nextLong();
    private int repeatCount;

    SnapshotSubmission(Region region) {
        this.region = region;
    }

    /** Returns the index, above {@code minIndex}, at which the region continues. */
    long restore(InputStream image, long minIndex) throws IOException {
        int chunkCount = 0;
        byte[] chunk = image.readNBytes(CHUNK_BYTES);
        while (chunk.length > 0) {
            commit(new Command.StageSnapshot(uploadId, chunkCount, Opaque.of(chunk)));
            chunkCount++;
            chunk = image.readNBytes(CHUNK_BYTES);
        }
        long restoreIndexBefore = region.feed().state().view().shift().restoreIndex();
        int repeatCountBefore = repeatCount;
        try {
            return commit(new Command.RestoreSnapshot(uploadId, chunkCount, minIndex))
                    .shift()
                    .restoreIndex();
        } catch (CompletionException refusal) {
            if (repeatCount == repeatCountBefore) {
                throw refusal;
            }
            // The repetition finds no chunks if an attempt with an unknown outcome has restored them.
            long restoreIndex = send(GatewayMessage.Read::new).shift().restoreIndex();
            if (restoreIndex == restoreIndexBefore) {
                throw refusal;
            }
            return restoreIndex;
        }
    }

    private StateView commit(Command command) {
        return send(requestId -> new GatewayMessage.Propose(requestId, command));
    }

    /** Returns a view with the effect of the request. */
    private StateView send(LongFunction<Ask> request) {
        for (int attempt = 1; attempt < ATTEMPTS_MAX; attempt++) {
            if (await(region.read(request, Answer.class)) instanceof Accepted accepted) {
                return await(region.feed().reached(accepted.index())).view();
            }
            repeatCount++;
        }
        return await(region.request(request)).state().view();
    }

    /** Blocks; a refusal is the cause of a {@link CompletionException}. */
    static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(RESPONSE_MAX_MINUTES, TimeUnit.MINUTES)
                .join();
    }
}
