package dev.steppe.connect;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads addresses as people and servers write them. {@link URI} refuses characters such as <code>{</code> and
 * {@code |}, and finds no host in a name with an underscore; Nomad and browsers accept both.
 */
public final class WebAddresses {
    private static final Pattern UP_TO_PATH = Pattern.compile("(?:[A-Za-z][A-Za-z0-9+.-]*:)?//[^/?#]*");
    private static final Pattern AUTHORITY = Pattern.compile("(?:([^@]*)@)?(\\w[\\w.-]*)(?::(\\d{1,5}))?");
    private static final String NOT_IN_URI = " \"<>[\\]^`{|}";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private WebAddresses() {}

    /**
     * An absolute or relative address without its fragment. What {@link URI} does not allow in a path or query is
     * percent-encoded, and so is a {@code %} that begins no such code. Control characters are refused.
     */
    public static URI parse(String text) throws URISyntaxException {
        Matcher start = UP_TO_PATH.matcher(text);
        int path = start.lookingAt() ? start.end() : 0;
        String rest = withoutFragment(text.substring(path)).replaceAll("%(?!\\p{XDigit}{2})", "%25");
        return new URI(text.substring(0, path) + encoded(rest, NOT_IN_URI));
    }

    /** The address that {@code location} names in a response to {@code from}. */
    public static URI resolve(URI from, String location) throws URISyntaxException {
        // URI drops the last segment before a mere query, and needs a path in the base.
        String path = from.getRawPath().isEmpty() ? "/" : from.getRawPath();
        URI base = new URI(from.getScheme() + "://" + from.getRawAuthority() + path);
        return base.resolve(parse(location.startsWith("?") ? base + location : location));
    }

    /** The query in {@code text} with its {@code ?}, or empty. Encodes only what a request line cannot hold. */
    public static String literalQuery(String text) {
        String address = withoutFragment(text);
        return address.contains("?") ? encoded(address.substring(address.indexOf('?')), " ") : "";
    }

    /** The encoded path without the segments {@code .} and {@code ..}. Unlike {@link URI}, keeps empty segments. */
    public static String normalPath(URI address) {
        Deque<String> kept = new ArrayDeque<>();
        String[] segments = address.getRawPath().split("/", -1);
        for (int i = 1; i < segments.length; i++) {
            if (segments[i].equals("..")) {
                kept.pollLast();
            }
            if (!segments[i].equals(".") && !segments[i].equals("..")) {
                kept.add(segments[i]);
            } else if (i == segments.length - 1) {
                kept.add("");
            }
        }
        return "/" + String.join("/", kept);
    }

    /** The host, with brackets for IPv6; empty if the address has none. */
    public static String host(URI address) {
        Matcher authority = lenientAuthority(address);
        return authority != null ? authority.group(2) : address.getHost() == null ? "" : address.getHost();
    }

    /** The port; -1 if the address has none. */
    public static int port(URI address) {
        Matcher authority = lenientAuthority(address);
        return authority == null || authority.group(3) == null
                ? address.getPort()
                : Integer.parseInt(authority.group(3));
    }

    /** What precedes the host, decoded; null if nothing does. */
    public static @Nullable String userInfo(URI address) {
        Matcher authority = lenientAuthority(address);
        return authority == null || authority.group(1) == null
                ? address.getUserInfo()
                : URLDecoder.decode(authority.group(1).replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** Null if {@link URI} has found the host, or there is none. */
    private static @Nullable Matcher lenientAuthority(URI address) {
        if (address.getHost() != null || address.getRawAuthority() == null) {
            return null;
        }
        Matcher authority = AUTHORITY.matcher(address.getRawAuthority());
        return authority.matches() && authority.group(2).contains("_") ? authority : null;
    }

    private static String withoutFragment(String text) {
        return text.contains("#") ? text.substring(0, text.indexOf('#')) : text;
    }

    /** Percent-encodes {@code characters}, and all beyond ASCII. */
    private static String encoded(String text, String characters) {
        StringBuilder encoded = new StringBuilder();
        for (byte octet : text.getBytes(StandardCharsets.UTF_8)) {
            if (octet < 0 || characters.indexOf(octet) >= 0) {
                encoded.append('%').append(HEX.toHexDigits(octet));
            } else {
                encoded.append((char) octet);
            }
        }
        return encoded.toString();
    }
}
