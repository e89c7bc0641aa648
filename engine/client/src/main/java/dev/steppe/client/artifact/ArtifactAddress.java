package dev.steppe.client.artifact;

import dev.steppe.connect.WebAddresses;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Where an artifact comes from.
 *
 * @param uri without the options, and over HTTP without user and password
 * @param authorization the header for those; empty = none
 */
record ArtifactAddress(URI uri, String authorization) {
    private static final String SEPARATOR = "://";

    /** Reads an address. Its parameters that have one of the {@code optionNames} are moved to {@code options}. */
    static ArtifactAddress of(String source, Set<String> optionNames, Map<String, String> options)
            throws ArtifactFault {
        String userInfo = source.toLowerCase(Locale.ROOT).startsWith("http") ? userInfo(source) : "";
        int authority = source.indexOf(SEPARATOR) + SEPARATOR.length();
        String anonymous = userInfo.isEmpty()
                ? source
                : source.substring(0, authority) + source.substring(authority + userInfo.length() + 1);
        try {
            URI uri = WebAddresses.parse(withoutOptions(anonymous, optionNames, options));
            if (WebAddresses.host(uri).isEmpty()) {
                throw new URISyntaxException(source, "Expected a host");
            }
            return new ArtifactAddress(uri, authorization(userInfo));
        } catch (URISyntaxException e) {
            throw ArtifactFault.permanentFault(
                    "the artifact \"" + redacted(source) + "\" has no valid address: " + e.getReason());
        }
    }

    private static String withoutOptions(String source, Set<String> names, Map<String, String> options)
            throws ArtifactFault {
        int query = source.indexOf('?');
        if (query < 0) {
            return source;
        }
        List<String> others = new ArrayList<>();
        for (String parameter : source.substring(query + 1).split("&", -1)) {
            int equals = parameter.indexOf('=');
            String name = equals < 0 ? parameter : parameter.substring(0, equals);
            if (names.contains(name)) {
                options.putIfAbsent(name, decoded(parameter.substring(equals + 1)));
            } else {
                others.add(parameter);
            }
        }
        return source.substring(0, query) + (others.isEmpty() ? "" : "?" + String.join("&", others));
    }

    /** What precedes the host, up to its last {@code @}; empty if nothing does. */
    private static String userInfo(String source) {
        int scheme = source.indexOf(SEPARATOR);
        if (scheme < 0) {
            return "";
        }
        int start = scheme + SEPARATOR.length();
        int end = start;
        while (end < source.length() && "/?#".indexOf(source.charAt(end)) < 0) {
            end++;
        }
        return source.substring(start, Math.max(start, source.lastIndexOf('@', end - 1)));
    }

    private static String authorization(String userInfo) throws ArtifactFault {
        if (userInfo.isEmpty()) {
            return "";
        }
        String pair = decoded(userInfo.contains(":") ? userInfo : userInfo + ":");
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    private static String decoded(String text) throws ArtifactFault {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw ArtifactFault.permanentFault(
                    "the address of an artifact has a bare % in a password or option; write %25");
        }
    }

    /** The last part of the path; empty if it ends with a slash. */
    String fileName() {
        String name = uri.getPath().substring(uri.getPath().lastIndexOf('/') + 1);
        return name.equals(".") || name.equals("..") ? "" : name;
    }

    /** What follows {@code //} in the path: the part of an archive or repository that is wanted; empty = all. */
    String subdirectory() throws ArtifactFault {
        int slashes = uri.getPath().indexOf("//");
        String subdirectory = slashes < 0 ? "" : uri.getPath().substring(slashes + 2);
        if (subdirectory.startsWith("/")
                || subdirectory.indexOf('\0') >= 0
                || List.of(subdirectory.split("/", -1)).contains("..")) {
            throw ArtifactFault.permanentFault("the subdirectory of the artifact " + this + " leads out of it");
        }
        return subdirectory;
    }

    /** The address without {@link #subdirectory}. */
    ArtifactAddress whole() {
        int slashes = uri.getRawPath().indexOf("//");
        if (slashes < 0) {
            return this;
        }
        String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
        String path = uri.getRawPath().substring(0, slashes);
        return new ArtifactAddress(
                URI.create(uri.getScheme() + SEPARATOR + uri.getRawAuthority() + path + query), authorization);
    }

    /**
     * An address for messages, without what may be a secret: its parameters, and all between the scheme and the last
     * {@code @}. It may be malformed, for instance by a slash in its password.
     */
    static String redacted(Object address) {
        String text = address.toString();
        int start = text.contains(SEPARATOR) ? text.indexOf(SEPARATOR) + SEPARATOR.length() : 0;
        int at = text.lastIndexOf('@');
        int query = text.indexOf('?');
        if (query >= 0 && query < at) {
            return text.substring(0, Math.min(start, query)) + mask(text);
        }
        String shown = query < 0 ? text : text.substring(0, query + 1) + mask(text.substring(query));
        return at < start ? shown : shown.substring(0, start) + mask(text.substring(start, at)) + shown.substring(at);
    }

    /** Shows that a part has a target: validation leaves the verdict on such an address to the node. */
    private static String mask(String hidden) {
        return hidden.contains("${") ? "${...}" : "***";
    }

    /** The address for messages. */
    @Override
    public String toString() {
        return redacted(uri);
    }
}
