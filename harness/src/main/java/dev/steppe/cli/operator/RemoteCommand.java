package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * A command that calls a running agent, with the options that all of them have: which agent, region and namespace, and
 * how the response is printed. Like those of Nomad's command, their options may begin with a single dash.
 */
@Command(mixinStandardHelpOptions = true, exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
abstract class RemoteCommand implements Callable<Integer> {
    private static final int SHORT_ID_CHARS = 8;
    private static final int PIECE_BYTES = 1 << 16;

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"--address", "-address"},
            paramLabel = "URL",
            defaultValue = "${env:STEPPE_ADDR:-${env:NOMAD_ADDR:-http://127.0.0.1:4646}}",
            description = "The agent. Default: STEPPE_ADDR, NOMAD_ADDR, or http://127.0.0.1:4646.")
    private String address = "";

    @Option(
            names = {"--region", "-region"},
            paramLabel = "NAME",
            defaultValue = "${env:NOMAD_REGION:-}",
            description = "The region. Default: NOMAD_REGION, that of a job file, or the agent's.")
    private String region = "";

    @Option(
            names = {"--namespace", "-namespace"},
            paramLabel = "NAME",
            defaultValue = "${env:NOMAD_NAMESPACE:-}",
            description = "The namespace. Default: NOMAD_NAMESPACE, that of a job file, or default.")
    private String namespace = "";

    @Option(
            names = {"--token", "-token"},
            paramLabel = "SECRET",
            description = "The secret of an ACL token. Default: STEPPE_TOKEN or NOMAD_TOKEN.")
    private String token =
            System.getenv().getOrDefault("STEPPE_TOKEN", System.getenv().getOrDefault("NOMAD_TOKEN", ""));

    @Option(
            names = {"--verbose", "-verbose"},
            description = "Print whole ids.")
    private boolean isVerbose;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Override
    public final Integer call() throws OperatingFault, IOException, InterruptedException {
        return execute(AgentClient.of(address, region, namespace, tls.files()).withToken(token));
    }

    /** Calls the agent, prints the response, and returns the exit code. */
    abstract int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException;

    OutputOptions output() {
        return output;
    }

    CommandSpec spec() {
        return spec;
    }

    /** Prints the warnings in an agent's response to standard error. */
    void warn(JsonNode response) {
        response.path("Warnings").asText("").lines().forEach(line -> output.warn("warning: " + line));
    }

    /** Copies the body of a response to standard output as it arrives, and closes it. */
    void passOn(InputStream body) throws OperatingFault, IOException {
        try (body) {
            OutputStream out = output.bytes();
            byte[] piece = new byte[PIECE_BYTES];
            for (int count = read(body, piece); count >= 0; count = read(body, piece)) {
                out.write(piece, 0, count);
                out.flush();
            }
        }
    }

    private int read(InputStream body, byte[] piece) throws OperatingFault {
        try {
            return body.read(piece);
        } catch (IOException cut) {
            throw new OperatingFault("the response of " + address + " broke off: check that the agent runs", cut);
        }
    }

    /** The refusal of arguments that do not fit together. */
    ParameterException misused(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /** The first digits of an id, or all of them if the user wants that. */
    String id(String whole) {
        return isVerbose || whole.length() <= SHORT_ID_CHARS ? whole : whole.substring(0, SHORT_ID_CHARS);
    }

    /** The words of a command behind {@code steppe}, joined with dashes. */
    private static String words(CommandSpec of) {
        boolean isFirst = of.parent().parent() == null;
        return isFirst ? of.name() : words(of.parent()) + "-" + of.name();
    }

    /** Prints the response as text, or as a document whose schema is named after the command. */
    void print(Consumer<ObjectNode> members, Consumer<ReportText> text) {
        output.print(
                () -> {
                    ObjectNode root = JsonNodeFactory.instance.objectNode();
                    root.put("schema", "steppe/" + words(spec) + "/v1");
                    members.accept(root);
                    return root.toPrettyString();
                },
                out -> text.accept(new ReportText(out)));
    }
}
