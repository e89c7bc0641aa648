package dev.steppe.bench.raft;

import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.base.OperatingFault;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Creates a certificate authority and the members' keys, as {@code steppe tls create} does. */
public final class KeyMaker {
    /** The cluster in the certificates. */
    static final String CLUSTER = "bench";

    /** The region in the certificates. */
    public static final String REGION = "north";

    private static final int VALID_DAYS = 365;

    private final Path directory;
    private final CertificateAuthority authority;

    /** Creates the authority in {@code directory}, which is created if absent. */
    public KeyMaker(Path directory) throws IOException, OperatingFault {
        this.directory = directory;
        authority = CertificateAuthority.in(directory);
    }

    /** The credentials of server {@code member}, created at the first call. */
    public TlsCredentials credentials(int member) throws IOException, OperatingFault {
        String name = "member-" + member;
        if (!authority.has(name)) {
            String uri = "sched://" + CLUSTER + "/" + REGION + "/server/" + member;
            authority.issue(name, new CertificateAuthority.Names(uri, List.of()), VALID_DAYS);
        }
        TlsConfig files = new TlsConfig.Pem(
                directory.resolve("ca.pem"), directory.resolve(name + ".pem"), directory.resolve(name + "-key.pem"));
        return TlsCredentials.open(files, SystemClocks.epoch());
    }
}
