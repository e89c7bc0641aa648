package dev.steppe.agent.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.CheckedAgent;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.node.Node;
import java.io.IOException;
import java.util.function.UnaryOperator;

/** A development agent in this JVM, whose first region serves the page. With ACLs, it is bootstrapped. */
final class Site extends CheckedAgent {
    private String managementSecret = "";
    private int policyCount;

    private Site(DevOptions options, UnaryOperator<Node> variant) throws OperatingFault {
        super(options, variant);
    }

    static Site start(DevOptions options) throws OperatingFault, IOException, InterruptedException {
        return start(options, UnaryOperator.identity());
    }

    /** With simulated nodes that {@code variant} has changed. */
    static Site start(DevOptions options, UnaryOperator<Node> variant)
            throws OperatingFault, IOException, InterruptedException {
        Site site = new Site(options, variant);
        if (options.hasAcls()) {
            site.managementSecret =
                    site.write("/v1/acl/bootstrap", "").path("SecretID").asText();
        }
        return site;
    }

    String url(String path) {
        return address() + path;
    }

    String managementSecret() {
        return managementSecret;
    }

    /** A write with all rights, which must succeed. */
    JsonNode write(String path, String body) throws IOException, InterruptedException {
        ApiClient.Reply reply = api().send("PUT", path, body, "X-Nomad-Token", managementSecret);
        assertEquals(200, reply.status(), path + ": " + reply.text());
        return reply.json();
    }

    /** Parses and submits a job file. */
    JsonNode run(String hcl) throws IOException, InterruptedException {
        JsonNode job = write("/v1/jobs/parse", "{\"JobHCL\": " + Page.quoted(hcl) + "}");
        return write("/v1/jobs", "{\"Job\": " + job + "}");
    }

    /** The secret of a new global token with one policy. */
    String token(String rules) throws IOException, InterruptedException {
        String name = "policy-" + ++policyCount;
        write("/v1/acl/policy/" + name, "{\"Name\": \"%s\", \"Rules\": %s}".formatted(name, Page.quoted(rules)));
        String token = "{\"Name\": \"tester\", \"Type\": \"client\", \"Global\": true, \"Policies\": [\"%s\"]}"
                .formatted(name);
        return write("/v1/acl/token", token).path("SecretID").asText();
    }
}
