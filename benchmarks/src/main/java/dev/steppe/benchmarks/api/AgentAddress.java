package dev.steppe.benchmarks.api;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.net.URI;
import java.net.URISyntaxException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the address of an agent that the user has started. The benchmarks speak plain HTTP. */
final class AgentAddress implements ITypeConverter<String> {
    static final String DEFAULT = "http://127.0.0.1:4646";
    static final String DESCRIPTION = "An agent without other work, such as steppe agent --dev --nodes 200 --no-client."
            + " The jobs stay there.";

    @Override
    public String convert(String address) {
        try {
            URI uri = new URI(address);
            String plain = "http://" + uri.getHost() + ":" + uri.getPort();
            if (address.equals(plain) || address.equals(plain + "/")) {
                return plain;
            }
        } catch (URISyntaxException malformed) {
            throw refusal(address);
        }
        throw refusal(address);
    }

    /** Fails unless a node is ready, since a benchmark would wait in vain for its placements. */
    static void requireNodes(AgentClient agent) throws OperatingFault, InterruptedException {
        if (!agent.text("/v1/nodes").contains("\"Status\":\"ready\"")) {
            throw new OperatingFault(
                    "the agent at " + agent.address() + " has no ready node: start it with --dev --nodes 200");
        }
    }

    private static TypeConversionException refusal(String address) {
        return new TypeConversionException("write http://HOST:PORT, not " + address);
    }
}
