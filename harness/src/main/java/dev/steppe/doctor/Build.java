package dev.steppe.doctor;

import dev.steppe.console.BuildVersion;
import dev.steppe.server.OwnBuild;

/** Names the program that runs, since many builds share a version. */
public final class Build {
    private Build() {}

    /** The version, and the first digits of the jar's SHA-256 if there is a jar to read. */
    public static String describe() {
        String version = new BuildVersion().getVersion()[0];
        return OwnBuild.digest().isEmpty() ? version : version + ", jar " + OwnBuild.digest();
    }
}
