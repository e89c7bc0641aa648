package dev.steppe.benchmarks.api;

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

    private static TypeConversionException refusal(String address) {
        return new TypeConversionException("write http://HOST:PORT, not " + address);
    }
}
