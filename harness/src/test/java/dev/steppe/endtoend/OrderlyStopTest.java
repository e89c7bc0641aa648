package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.effort.Effort;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The leader stops while users write and read without a pause at the other servers, and at a client's agent. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
@Tag("effort")
final class OrderlyStopTest {
    private static final int STOP_COUNT = Effort.times(1);

    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final AtomicInteger roundCount = new AtomicInteger();

    @TempDir
    private Path directory;

    private int firstPort;

    @Test
    void noRequestToAnotherAgentFails() throws Exception {
        VariableKeys.create(directory.resolve("keys"));
        firstPort = LocalAgents.firstOf(9);
        try (LocalAgents agents = new LocalAgents(directory)) {
            List<AgentProcess> servers = new ArrayList<>();
            for (int index = 0; index < 3; index++) {
                servers.add(startServer(agents, index));
            }
            servers.forEach(LocalAgents::ready);
            ApiClient client =
                    LocalAgents.ready(agents.start("client", """
                    client {
                      enabled = true
                      servers = ["127.0.0.1:%d", "127.0.0.1:%d", "127.0.0.1:%d"]
                    }
                    """.formatted(firstPort, firstPort + 2, firstPort + 4)));
            for (int stop = 0; stop < STOP_COUNT; stop++) {
                String address = client.await(
                                "/v1/status/leader", found -> !found.asText().isEmpty())
                        .asText();
                int leader = (Integer.parseInt(address.substring(address.indexOf(':') + 1)) - firstPort) / 2;
                List<ApiClient> others = List.of(
                        client,
                        LocalAgents.ready(servers.get((leader + 1) % 3)),
                        LocalAgents.ready(servers.get((leader + 2) % 3)));
                whileUsing(others, () -> agents.end(servers.get(leader)));
                servers.set(leader, startServer(agents, leader));
                LocalAgents.ready(servers.get(leader));
            }
            assertEquals(List.of(), failures);
            assertEquals(List.of(), agents.halts());
        }
    }

    private AgentProcess startServer(LocalAgents agents, int index) throws Exception {
        return agents.start("server-" + index, firstPort + 6 + index, """
                server {
                  enabled            = true
                  id                 = %d
                  members            = { "1" = "127.0.0.1:%d", "2" = "127.0.0.1:%d", "3" = "127.0.0.1:%d" }
                  variables_key_file = "%s"
                }
                """.formatted(
                        index + 1, firstPort, firstPort + 2, firstPort + 4, directory.resolve("keys")));
    }

    private void whileUsing(List<ApiClient> entrances, Runnable stop) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        ExecutorService users = Executors.newCachedThreadPool();
        List<Future<?>> ends = new ArrayList<>();
        try {
            for (int user = 0; user < 2 * entrances.size(); user++) {
                ApiClient entrance = entrances.get(user / 2);
                String path = "/v1/var/user-" + user;
                ends.add(users.submit(() -> {
                    while (!isOver.get()) {
                        writeAndRead(entrance, path);
                    }
                    return null;
                }));
            }
            awaitRounds();
            stop.run();
            awaitRounds();
        } finally {
            isOver.set(true);
            users.shutdown();
        }
        for (Future<?> end : ends) {
            end.get();
        }
    }

    private void awaitRounds() {
        int goal = roundCount.get() + 30;
        Eventually.value(roundCount::get, count -> count >= goal);
    }

    private void writeAndRead(ApiClient entrance, String path) throws IOException, InterruptedException {
        String value = "\"" + roundCount.incrementAndGet() + "\"";
        ApiClient.Reply reply = entrance.send("PUT", path, "{\"Items\": {\"round\": " + value + "}}");
        if (reply.status() == 200) {
            reply = entrance.get(path);
        }
        if (reply.status() != 200 || !reply.text().contains(value)) {
            failures.add(reply.response().request() + ": " + reply.status() + " " + reply.text());
        }
    }
}
