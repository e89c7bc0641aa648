package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.docker.EngineClient.Refused;
import dev.steppe.client.docker.EngineClient.Request;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.channels.ClosedByInterruptException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One pull of an image. Owned by the thread that runs it; an interrupt ends it. */
final class ImagePull {
    private static final System.Logger LOG = System.getLogger(ImagePull.class.getName());
    /** A task keeps few events, so reports become rarer as a pull goes on. */
    private static final long FIRST_REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long REPORT_MAX_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final long SILENCE_MAX_MS = TimeUnit.MINUTES.toMillis(2);
    /** Podman's own route is silent while it copies a layer. */
    private static final long LIBPOD_SILENCE_MAX_MS = TimeUnit.MINUTES.toMillis(30);

    private final EngineClient engine;
    private final EngineSettings settings;
    private final ImageSource image;
    private final Consumer<String> events;
    private final PullProgress progress = new PullProgress();
    private long reportedNanos = System.nanoTime();
    private long reportIntervalNanos = FIRST_REPORT_NANOS;

    ImagePull(EngineClient engine, EngineSettings settings, ImageSource image, Consumer<String> events) {
        this.engine = engine;
        this.settings = settings;
        this.image = image;
        this.events = events;
    }

    /** Blocks until the engine has the image. */
    void run() throws IOException {
        RegistryLogin login;
        try {
            login = image.login().isEmpty() ? settings.logins().find(image.name()) : image.login();
        } catch (ClosedByInterruptException e) {
            throw e;
        } catch (IOException e) {
            pullAnonymously("the node's credentials are not available: " + e.getMessage());
            return;
        }
        try {
            request(login);
        } catch (Refused e) {
            if (login.isEmpty() || !image.isAuthOptional()) {
                throw e;
            }
            request(RegistryLogin.NONE);
        }
    }

    /** A broken helper must not keep public images from the node. */
    private void pullAnonymously(String reason) throws IOException {
        LOG.log(Level.WARNING, "{0} is pulled anonymously, since {1}", image.name(), reason);
        try {
            request(RegistryLogin.NONE);
        } catch (Refused e) {
            throw new IOException(e.getMessage() + "; " + reason, e);
        }
    }

    private void request(RegistryLogin login) throws IOException {
        String name = EngineClient.encoded(image.name());
        boolean isStandard = image.verifiesTls() || !engine.identity().isPodman();
        String path = isStandard
                ? "/images/create?fromImage=" + name
                : "/libpod/images/pull?tlsVerify=false&reference=" + name;
        long silenceMaxMs = isStandard
                ? settings.pullSilenceMaxMs(Math.max(SILENCE_MAX_MS, image.timeoutMs()))
                : Math.max(LIBPOD_SILENCE_MAX_MS, image.timeoutMs());
        try {
            engine.stream(
                    new Request("POST", path, null, login.headers()),
                    silenceMaxMs,
                    image.timeoutMs() == 0 ? Long.MAX_VALUE : image.timeoutMs(),
                    this::report);
        } catch (Refused e) {
            throw new Refused(e.status(), login.redacted(String.valueOf(e.getMessage())));
        }
    }

    private void report(JsonNode message) {
        progress.accept(message);
        long nowNanos = System.nanoTime();
        if (nowNanos - reportedNanos >= reportIntervalNanos) {
            reportedNanos = nowNanos;
            reportIntervalNanos = Math.min(3 * reportIntervalNanos, REPORT_MAX_NANOS);
            events.accept("Image pull progress: " + progress.summary());
        }
    }
}
