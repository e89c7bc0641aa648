package dev.steppe.transport.tcp;

import dev.steppe.base.Internal;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.Properties;

/**
 * Checks that the class path has the Netty that this package was built for. The dependency management of another
 * project, such as that of a web framework, often selects an older one. Uses no class of Netty.
 */
@Internal
public final class NettyVersion {
    private static final String REQUIRED = "4.2";
    /** A class that is new in the required version. */
    private static final String REQUIRED_CLASS = "io.netty.channel.MultiThreadIoEventLoopGroup";
    /** The resource that lists the version; every jar of Netty has one. */
    private static final String VERSIONS = "META-INF/io.netty.versions.properties";

    private static final String KEY = "netty-transport.version";

    private NettyVersion() {}

    /** Why servers cannot be connected with this class path; empty if they can. */
    public static String refusal() {
        return refusal(NettyVersion.class.getClassLoader());
    }

    static String refusal(ClassLoader loader) {
        try {
            Class.forName(REQUIRED_CLASS, false, loader);
            return "";
        } catch (ClassNotFoundException e) {
            String found = version(loader);
            return found.isEmpty()
                    ? "connections between servers need Netty " + REQUIRED
                            + ", and the class path has none: add io.netty:netty-handler"
                    : "connections between servers need Netty " + REQUIRED + ", and the class path has " + found
                            + ": import io.netty:netty-bom " + REQUIRED
                            + " in your dependency management, before what selects the older one";
        }
    }

    /** The version of Netty on the class path; empty if there is none. */
    private static String version(ClassLoader loader) {
        try {
            for (URL file : Collections.list(loader.getResources(VERSIONS))) {
                Properties versions = new Properties();
                try (InputStream in = file.openStream()) {
                    versions.load(in);
                }
                String version = versions.getProperty(KEY, "");
                if (!version.isEmpty()) {
                    return version;
                }
            }
        } catch (IOException e) {
            return "an unreadable one";
        }
        return "";
    }
}
