package dev.steppe.load;

import static java.net.HttpURLConnection.HTTP_OK;

import dev.steppe.agent.process.ServerAccess;
import dev.steppe.agent.routes.ApiServer;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.base.OperatingFault;
import dev.steppe.cluster.Federation;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** The HTTP API of one server, as an agent serves it, and the connections that submit to it. Thread-safe. */
final class HttpChannel implements SubmissionChannel, AutoCloseable {
    /** Requests in flight, each on a connection of its own. */
    private static final int CONNECTIONS_MAX = 64;

    private static final Set<Integer> BUSY = Set.of(429, 503);
    private static final long RETRY_MS = 10;

    private final ApiServer api;
    private final String address;
    private final ExecutorService senders;
    private final HttpClient client;

    private HttpChannel(ApiServer api, String address, HaltSwitch haltSwitch) {
        this.api = api;
        this.address = address;
        senders = Executors.newFixedThreadPool(CONNECTIONS_MAX, new NamedThreads("client-http", haltSwitch));
        client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .executor(Runnable::run)
                .build();
    }

    /** Serves the API of {@code server} on a free port of the loopback interface. */
    static HttpChannel open(Federation federation, RegionServer server, ServerWorld world, Path directory)
            throws OperatingFault {
        RegionAccess access = new ServerAccess(
                LoadRegion.NAME,
                server,
                listener -> federation.follow(LoadRegion.NAME, server.status().memberId(), listener),
                List.of(),
                RegionAccess.Places.NONE,
                VariableKeys.own(directory.resolve(VariableKeys.FILE_NAME)));
        ApiServer api = new ApiServer(List.of(access), world.wallClock()::time);
        try {
            return new HttpChannel(api, api.listen(LoadRegion.NAME, 0), world.haltSwitch());
        } catch (OperatingFault fault) {
            api.close();
            throw fault;
        }
    }

    @Override
    public void send(Submission submission, Consumer<String> answered) {
        senders.execute(() -> {
            try {
                answered.accept(exchange(submission));
            } catch (IOException | OperatingFault fault) {
                answered.accept(fault.toString());
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private String exchange(Submission submission) throws IOException, OperatingFault, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + submission.path()))
                .PUT(HttpRequest.BodyPublishers.ofByteArray(submission.body()))
                .build();
        while (true) {
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            if (!BUSY.contains(response.statusCode())) {
                return response.statusCode() == HTTP_OK
                        ? ""
                        : response.statusCode() + " " + response.body().strip();
            }
            Thread.sleep(RETRY_MS);
        }
    }

    @Override
    public void close() {
        senders.shutdownNow();
        api.close();
    }
}
