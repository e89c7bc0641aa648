package dev.steppe.cli.operator;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe operator api}: any route, with the address, token and certificates of the other commands. */
@Command(
        name = "api",
        description = "Sends any request to the HTTP API, and prints the response. Exits with 1 if it is refused.")
final class ApiCommand extends RemoteCommand {
    private static final int BODY_MAX_BYTES = 64 << 20;
    private static final int FIRST_REFUSAL_STATUS = 300;
    private static final List<String> METHODS = List.of("GET", "PUT", "POST", "DELETE");

    @Parameters(index = "0", paramLabel = "PATH", description = "The path and its query, such as /v1/jobs?prefix=web.")
    private String path = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "BODY",
            description = "A file with the body of the request, or - for standard input.")
    private @Nullable String body;

    @Option(
            names = "-X",
            paramLabel = "METHOD",
            description = "GET, PUT, POST or DELETE. Default: PUT with a body, else GET.")
    private @Nullable String method;

    @Option(
            names = {"--filter", "-filter"},
            paramLabel = "EXPRESSION",
            description = "List only the rows that this expression accepts.")
    private String filter = "";

    @Option(
            names = {"--headers", "-headers"},
            description = "Print the headers of the response, such as X-Nomad-NextToken, to standard error.")
    private boolean withHeaders;

    ApiCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        String verb =
                Objects.requireNonNullElse(method, body == null ? "GET" : "PUT").toUpperCase(Locale.ROOT);
        if (!METHODS.contains(verb)) {
            throw misused("-X must be one of " + String.join(", ", METHODS) + ", not " + method);
        }
        if (output().isJson()) {
            throw misused("the response is printed as the agent sends it: leave out --json");
        }
        String target = target();
        byte[] bytes = body == null ? new byte[0] : InputBytes.read(body, BODY_MAX_BYTES);
        HttpResponse<InputStream> response = agent.call(verb, target, bytes);
        if (withHeaders) {
            response.headers().map().forEach((name, values) -> output().warn(name + ": " + String.join(", ", values)));
        }
        passOn(response.body());
        if (response.statusCode() >= FIRST_REFUSAL_STATUS) {
            output().warn(System.lineSeparator() + verb + " " + path + " was refused with status "
                    + response.statusCode());
            return Console.ERROR_EXIT_CODE;
        }
        return 0;
    }

    private String target() {
        String rooted = path.startsWith("/") ? path : "/" + path;
        if (!rooted.startsWith("/v1/")) {
            throw misused("PATH must begin with /v1/, not " + path + "; --address names the agent");
        }
        try {
            if (new URI(rooted).getRawFragment() != null) {
                throw misused("PATH has a #: write it as %23");
            }
        } catch (URISyntaxException malformed) {
            throw misused("PATH has a character that must be encoded, as a space is by %20: " + malformed.getMessage());
        }
        return filter.isEmpty()
                ? rooted
                : rooted + (rooted.contains("?") ? "&" : "?") + "filter=" + AgentClient.encoded(filter);
    }
}
