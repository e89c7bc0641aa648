package dev.steppe.benchmarks.api;

import static java.net.HttpURLConnection.HTTP_OK;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;

/** Single requests to an agent, each of which must succeed. Any thread. */
final class AgentCalls {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String address;

    AgentCalls(String address) {
        this.address = address;
    }

    String address() {
        return address;
    }

    /** A response with the index of what it shows. */
    record Reply(String text, long index) {}

    Reply get(String path) throws IOException, InterruptedException {
        return send("GET", path, "");
    }

    /** Returns the response with the log entry of the change. */
    Reply put(String path, String body) throws IOException, InterruptedException {
        return send("PUT", path, body);
    }

    Reply delete(String path) throws IOException, InterruptedException {
        return send("DELETE", path, "");
    }

    /** Fails unless a node is ready, since a benchmark would wait in vain for its placements. */
    void requireNodes() throws IOException, InterruptedException {
        if (!get("/v1/nodes").text().contains("\"Status\":\"ready\"")) {
            throw new IOException("the agent at " + address + " has no ready node: start it with --dev --nodes 200");
        }
    }

    private Reply send(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                .method(method, BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response;
        try {
            response = http.send(request, BodyHandlers.ofString());
        } catch (ConnectException refused) {
            throw new IOException("no agent listens at " + address + ": start one, or name another address", refused);
        }
        if (response.statusCode() != HTTP_OK) {
            throw new IOException(method + " " + path + ": " + response.statusCode() + " " + response.body());
        }
        long index = response.headers().firstValueAsLong("X-Nomad-Index").orElse(0);
        return new Reply(response.body(), index);
    }
}
