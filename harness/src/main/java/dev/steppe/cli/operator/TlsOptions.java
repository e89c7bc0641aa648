package dev.steppe.cli.operator;

import dev.steppe.agent.remote.OperatorTls;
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

    public TlsOptions() {}

    public OperatorTls files() {
        return new OperatorTls(authorities, certificate, key);
    }
}
