package dev.steppe.client.artifact;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where an artifact comes from and how it is checked.
 *
 * @param address without user and password
 * @param authorization the header for those; empty = none
 * @param fileName the last part of the address
 * @param algorithm of the checksum, in Java's words; empty = no checksum
 * @param checksum hexadecimal, in lower case
 */
record ArtifactSource(
        URI address, String authorization, String fileName, ArchiveKind archive, String algorithm, String checksum) {
    private static final Map<String, String> ALGORITHMS =
            Map.of("md5", "MD5", "sha1", "SHA-1", "sha256", "SHA-256", "sha512", "SHA-512");
    private static final Map<Integer, String> BY_LENGTH = Map.of(32, "md5", 40, "sha1", 64, "sha256", 128, "sha512");

    /**
     * Reads an address and options. The options {@code checksum} and {@code archive} may also stand in the address, as
     * if they were parameters.
     */
    static ArtifactSource of(String source, Map<String, String> options) throws ArtifactFault {
        Map<String, String> all = new TreeMap<>(options);
        String userInfo = userInfo(source);
        int authority = source.indexOf("://") + "://".length();
        String anonymous = userInfo.isEmpty()
                ? source
                : source.substring(0, authority) + source.substring(authority + userInfo.length() + 1);
        URI address = withoutOptions(anonymous, all);
        for (String option : all.keySet()) {
            if (!option.equals("checksum") && !option.equals("archive")) {
                throw ArtifactFault.lasting(
                        "artifacts have no option \"" + option + "\"; they know archive and checksum");
            }
        }
        String path = address.getPath() == null ? "" : address.getPath();
        String fileName = path.substring(path.lastIndexOf('/') + 1);
        ArchiveKind archive = all.containsKey("archive")
                ? ArchiveKind.ofOption(all.getOrDefault("archive", ""))
                : ArchiveKind.ofName(fileName);
        String checksum = all.getOrDefault("checksum", "").toLowerCase(Locale.ROOT);
        int colon = checksum.indexOf(':');
        String digits = checksum.substring(colon + 1);
        String name = colon < 0 ? BY_LENGTH.getOrDefault(digits.length(), "") : checksum.substring(0, colon);
        boolean isHex = digits.chars().allMatch(c -> "0123456789abcdef".indexOf(c) >= 0);
        if (!checksum.isEmpty() && !(isHex && name.equals(BY_LENGTH.get(digits.length())))) {
            throw ArtifactFault.lasting(
                    "the checksum \"" + checksum + "\" is malformed; write one such as sha256:0f3a…");
        }
        return new ArtifactSource(
                address, authorization(userInfo), fileName, archive, ALGORITHMS.getOrDefault(name, ""), digits);
    }

    /** What precedes the host, up to its last {@code @}; empty if nothing does. */
    private static String userInfo(String source) {
        int scheme = source.indexOf("://");
        if (scheme < 0) {
            return "";
        }
        int start = scheme + "://".length();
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
        try {
            String pair = userInfo.contains(":") ? userInfo : userInfo + ":";
            String decoded = URLDecoder.decode(pair.replace("+", "%2B"), StandardCharsets.UTF_8);
            return "Basic " + Base64.getEncoder().encodeToString(decoded.getBytes(StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            throw ArtifactFault.lasting("the user or password in the address of an artifact has a bare %; write %25");
        }
    }

    /**
     * An address for messages, without what may be a secret: its parameters, and all between the scheme and the last
     * {@code @}. It may be malformed, for instance by a slash in its password.
     */
    static String redacted(Object address) {
        String text = address.toString();
        int start = text.contains("://") ? text.indexOf("://") + "://".length() : 0;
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
        return redacted(address);
    }

    private static URI withoutOptions(String source, Map<String, String> options) throws ArtifactFault {
        String refusal =
                "the artifact \"" + redacted(source) + "\" cannot be fetched; clients know http:// and https:// only";
        if (source.contains("::")) {
            throw ArtifactFault.lasting(refusal);
        }
        try {
            int query = source.indexOf('?');
            List<String> others = new ArrayList<>();
            for (String parameter :
                    query < 0 ? new String[0] : source.substring(query + 1).split("&", -1)) {
                int equals = parameter.indexOf('=');
                String name = equals < 0 ? parameter : parameter.substring(0, equals);
                if (name.equals("checksum") || name.equals("archive")) {
                    options.putIfAbsent(name, parameter.substring(equals + 1));
                } else {
                    others.add(parameter);
                }
            }
            String rest = others.isEmpty() ? "" : "?" + String.join("&", others);
            URI address = new URI((query < 0 ? source : source.substring(0, query)) + rest);
            boolean isWeb =
                    "http".equalsIgnoreCase(address.getScheme()) || "https".equalsIgnoreCase(address.getScheme());
            if (!isWeb || address.getHost() == null) {
                throw ArtifactFault.lasting(refusal);
            }
            return address;
        } catch (URISyntaxException e) {
            throw ArtifactFault.lasting(
                    "the artifact \"" + redacted(source) + "\" has no valid address: " + e.getReason());
        }
    }
}
