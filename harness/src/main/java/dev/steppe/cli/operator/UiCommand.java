package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code steppe ui} */
@Command(name = "ui", description = "Opens the agent's web page in a browser.")
public final class UiCommand extends RemoteCommand {
    @Option(
            names = {"--authenticate", "-authenticate"},
            description = "Sign the page in with this command's token, by way of a one-time token.")
    private boolean authenticates;

    @Option(
            names = {"--show-url", "-show-url"},
            description = "Only print the address.")
    private boolean onlyPrints;

    UiCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        String url = agent.uri(authenticates ? "/ui/?ott=" + oneTimeSecret(agent) : "/ui/")
                .toString();
        output().print(
                        () -> JsonNodeFactory.instance
                                .objectNode()
                                .put("schema", "steppe/ui/v1")
                                .put("url", url)
                                .toPrettyString(),
                        out -> out.println(url));
        return onlyPrints ? 0 : open(url);
    }

    private static String oneTimeSecret(AgentClient agent) throws OperatingFault, InterruptedException {
        return AgentClient.encoded(agent.put("/v1/acl/token/onetime", JsonNodeFactory.instance.objectNode())
                .at("/OneTimeToken/OneTimeSecretID")
                .asText());
    }

    private int open(String url) {
        String opener = System.getProperty("os.name").startsWith("Mac") ? "open" : "xdg-open";
        try {
            new ProcessBuilder(opener, url)
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
            return 0;
        } catch (IOException missing) {
            output().warn("cannot start " + opener + ": open the address in a browser yourself");
            return Console.ERROR_EXIT_CODE;
        }
    }
}
