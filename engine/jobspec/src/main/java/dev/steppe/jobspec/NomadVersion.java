package dev.steppe.jobspec;

/** The release of Nomad whose job files and API Steppe follows. */
public final class NomadVersion {
    /** Programs compare this version to find out what they may request. */
    public static final String API_VERSION = "1.11.3";

    /** The node attribute in which a client states its {@link #API_VERSION}. */
    public static final String VERSION_ATTRIBUTE = "nomad.version";

    private NomadVersion() {}
}
