package dev.steppe.cli.operator;

import dev.steppe.agent.remote.OperatorTls;
import dev.steppe.base.OperatingFault;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that name the files of an operator. */
public final class TlsOptions {
    @Option(
            names = {"--ca-cert", "-ca-cert"},
            paramLabel = "FILE",
            defaultValue = "${env:NOMAD_CACERT:-}",
            description = "Authorities that the agent's certificate must come from. Default: NOMAD_CACERT.")
    private String authorities = "";

    @Option(
            names = {"--client-cert", "-client-cert"},
            paramLabel = "FILE",
            defaultValue = "${env:NOMAD_CLIENT_CERT:-}",
            description = "Your certificate. Default: NOMAD_CLIENT_CERT.")
    private String certificate = "";

    @Option(
            names = {"--client-key", "-client-key"},
            paramLabel = "FILE",
            defaultValue = "${env:NOMAD_CLIENT_KEY:-}",
            description = "Its key. Default: NOMAD_CLIENT_KEY.")
    private String key = "";

    @Option(
            names = {"--ca-path", "-ca-path"},
            paramLabel = "DIR",
            defaultValue = "${env:NOMAD_CAPATH:-}",
            description = "Directory with such authorities, unless --ca-cert is given. Default: NOMAD_CAPATH.")
    private String authorityDirectory = "";

    @Option(
            names = {"--tls-server-name", "-tls-server-name"},
            paramLabel = "NAME",
            defaultValue = "${env:NOMAD_TLS_SERVER_NAME:-}",
            description = "Name that the agent's certificate must have instead of the address's host, such as"
                    + " server.global.nomad. Default: NOMAD_TLS_SERVER_NAME.")
    private String serverName = "";

    @Option(
            names = {"--tls-skip-verify", "-tls-skip-verify"},
            description = "Accept any certificate, and so send the token to anybody. Default: NOMAD_SKIP_VERIFY.")
    private @Nullable Boolean skipsVerification;

    public TlsOptions() {}

    public OperatorTls files() throws OperatingFault {
        boolean skips = skipsVerification == null ? isSkipped(System.getenv("NOMAD_SKIP_VERIFY")) : skipsVerification;
        return new OperatorTls(authorities, certificate, key, authorityDirectory, serverName, skips);
    }

    private static boolean isSkipped(@Nullable String variable) throws OperatingFault {
        return switch (variable == null ? "" : variable.toLowerCase(Locale.ROOT)) {
            case "1", "t", "true" -> true;
            case "", "0", "f", "false" -> false;
            default -> throw new OperatingFault("NOMAD_SKIP_VERIFY is " + variable + ": set it to true or false");
        };
    }
}
